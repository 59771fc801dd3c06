# Cases for `promtool test rules` on config/prometheus/rules.yml. test_web.py runs them.
rule_files:
  - rules.yml # of config/prometheus: test_web.py copies it here

evaluation_interval: 1m

tests:
  # The page stops answering, and later its pod is gone.
  - interval: 1m
    input_series:
      - series: 'up{job="cartwheel", instance="web"}'
        values: 1x9 0x9 stale
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelUnwatched
        exp_alerts: []
      - eval_time: 15m
        alertname: CartwheelUnwatched
        exp_alerts:
          - exp_labels: {severity: warning, job: cartwheel, instance: web}
            exp_annotations:
              summary: "`cartwheel web` at web does not answer, so nobody watches the cluster"
      - eval_time: 25m
        alertname: CartwheelUnwatched
        exp_alerts:
          - exp_labels: {severity: warning, job: cartwheel}
            exp_annotations:
              summary: "`cartwheel web` is no target of Prometheus, so nobody watches the cluster"

  # A request a minute that takes between 200 and 500 ms: few, and each of them slow.
  - interval: 1m
    input_series:
      - series: 'cartwheel_request_duration_seconds_bucket{job="cartwheel", instance="web", node="node1", op="get", le="0.2"}'
        values: 0x60
      - series: 'cartwheel_request_duration_seconds_bucket{job="cartwheel", instance="web", node="node1", op="get", le="0.5"}'
        values: 0+1x60
      - series: 'cartwheel_request_duration_seconds_bucket{job="cartwheel", instance="web", node="node1", op="get", le="+Inf"}'
        values: 0+1x60
    alert_rule_test:
      - eval_time: 30m
        alertname: CartwheelSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: cartwheel, instance: web, node: node1, op: get}
            exp_annotations:
              summary: "One get in a hundred at node1 takes over 100 ms"

  # A node fails, and then another: first nothing is to spare, then nothing is to be read.
  - interval: 1m
    input_series:
      - series: 'cartwheel_reads_spare_nodes{job="cartwheel", instance="web", node="node1"}'
        values: 1x9 0x50
      - series: 'cartwheel_partitions_unreadable{job="cartwheel", instance="web", node="node1"}'
        values: 0x29 16x30
    alert_rule_test:
      - eval_time: 5m
        alertname: CartwheelNoneToSpare
        exp_alerts: []
      - eval_time: 25m
        alertname: CartwheelNoneToSpare
        exp_alerts:
          - exp_labels: {severity: warning, job: cartwheel, instance: web, node: node1}
            exp_annotations:
              summary: "node1 says that one more failure ends reads or writes: a node is down, being rebuilt, or its disk is full"
      - eval_time: 25m
        alertname: CartwheelUnavailable
        exp_alerts: []
      - eval_time: 35m
        alertname: CartwheelUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, job: cartwheel, instance: web, node: node1}
            exp_annotations:
              summary: "Through node1 the keys of 16 partitions cannot be read, or not be written"

  # A second cluster exists for five minutes. All members report it, and one alert fires.
  - interval: 1m
    input_series:
      - {series: 'cartwheel_second_cluster{job="cartwheel", instance="web", node="node1"}', values: 0 1x4 0x5}
      - {series: 'cartwheel_second_cluster{job="cartwheel", instance="web", node="node2"}', values: 0 1x4 0x5}
    alert_rule_test:
      - eval_time: 3m
        alertname: CartwheelSecondCluster
        exp_alerts:
          - exp_labels: {severity: critical, job: cartwheel, instance: web}
            exp_annotations:
              summary: "Two clusters of one name claim the same address, so clients may write to either. `cartwheel status` names the nodes. Before you change anything, find your case in recovery.md#two-clusters-of-one-name"
      - {eval_time: 8m, alertname: CartwheelSecondCluster, exp_alerts: []}

  # The deciding region is cut off from node1. In the view of node2, one of its nodes has failed.
  - interval: 10s
    input_series:
      - {series: 'cartwheel_partitions_undecidable{node="node1"}', values: 0x5 16x90}
      - {series: 'cartwheel_votes_spare_nodes{node="node2"}', values: 1x5 0x90}
    alert_rule_test:
      - {eval_time: 70s, alertname: CartwheelLocksUnavailable, exp_alerts: []}
      - eval_time: 3m
        alertname: CartwheelLocksUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, node: node1}
            exp_annotations:
              summary: "Through node1 conditional writes (locks) fail in 16 partitions: `cartwheel status` says what they need"
      - eval_time: 14m
        alertname: CartwheelNoneToSpare
        exp_alerts:
          - exp_labels: {severity: warning, node: node2}
            exp_annotations:
              summary: "node2 says that one more failure ends reads or writes: a node is down, being rebuilt, or its disk is full"

  # Adds are requests. One in 15,000 fails at node1, and one in 20 at node2. node3 serves only gets.
  - interval: 1m
    input_series:
      - {series: 'cartwheel_gets_total{node="node1"}', values: 0+0x30}
      - {series: 'cartwheel_puts_total{node="node1"}', values: 0+0x30}
      - {series: 'cartwheel_deletes_total{node="node1"}', values: 0+0x30}
      - {series: 'cartwheel_adds_total{node="node1"}', values: 0+15000x30}
      - {series: 'cartwheel_errors_total{node="node1", status="timeout"}', values: 0+1x30}
      - {series: 'cartwheel_gets_total{node="node2"}', values: 0+0x30}
      - {series: 'cartwheel_puts_total{node="node2"}', values: 0+0x30}
      - {series: 'cartwheel_deletes_total{node="node2"}', values: 0+0x30}
      - {series: 'cartwheel_adds_total{node="node2"}', values: 0+15000x30}
      - {series: 'cartwheel_errors_total{node="node2", status="timeout"}', values: 0+750x30}
      - {series: 'cartwheel_gets_total{node="node3"}', values: 0+100x30}
      - {series: 'cartwheel_puts_total{node="node3"}', values: 0+0x30}
      - {series: 'cartwheel_deletes_total{node="node3"}', values: 0+0x30}
      - {series: 'cartwheel_adds_total{node="node3"}', values: 0+0x30}
      - {series: 'cartwheel_errors_total{node="node3", status="timeout"}', values: 0+5x30}
    alert_rule_test:
      - eval_time: 20m
        alertname: CartwheelErrors
        exp_alerts:
          - exp_labels: {severity: critical, node: node2}
            exp_annotations: {summary: "More than one request in a hundred fails at node2"}
          - exp_labels: {severity: critical, node: node3}
            exp_annotations: {summary: "More than one request in a hundred fails at node3"}

  # node1 refuses requests for ten minutes, and node2 in one scrape.
  - interval: 15s
    input_series:
      - {series: 'cartwheel_node_overloaded{node="node1", resource="disk"}', values: 1x40}
      - {series: 'cartwheel_node_overloaded{node="node1", resource="cpu"}', values: 0x40}
      - {series: 'cartwheel_node_overloaded{node="node2", resource="cpu"}', values: 0x30 1 0x9}
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelOverloaded
        exp_alerts:
          - exp_labels: {severity: critical, node: node1, resource: disk}
            exp_annotations: {summary: "node1 is overloaded and refuses requests; it is short of disk"}

  # One clock is a little ahead, and one 2 s behind. Expired values stay at node1.
  - interval: 1m
    input_series:
      - series: 'up{job="cartwheel", instance="web"}'
        values: 1x60
      - {series: 'cartwheel_clock_offset_seconds{node="node1"}', values: 1.9x30}
      - {series: 'cartwheel_clock_offset_seconds{node="node2"}', values: -2x30}
      - {series: 'cartwheel_expiry_blocked{node="node1"}', values: 1x30}
      - {series: 'cartwheel_expiry_blocked{node="node2"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CartwheelClockOff", node="node2"}', value: 1}
          - {labels: '{alertname="CartwheelExpiryBlocked", node="node1"}', value: 1}

  # One node is down in each of two regions, so each keeps its quorum.
  - interval: 1m
    input_series:
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", region="eu", node="eu1"}'
        values: 0x30
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", region="us", node="us1"}'
        values: 0x30
      - series: 'cartwheel_region_replicas{job="cartwheel", instance="web", region="eu"}'
        values: 3x30
      - series: 'cartwheel_region_replicas{job="cartwheel", instance="web", region="us"}'
        values: 3x30
      - series: 'cartwheel_region_can_lose{job="cartwheel", instance="web", region="eu"}'
        values: 0x30
      - series: 'cartwheel_region_lag_seconds{job="cartwheel", instance="web", region="us"}'
        values: 90x30
    alert_rule_test:
      - eval_time: 20m
        alertname: CartwheelQuorumAtRisk
      - eval_time: 20m
        alertname: CartwheelRegionLags
        exp_alerts:
          - exp_labels: {severity: warning, job: cartwheel, instance: web, region: us}
            exp_annotations:
              summary: "Region us is 1m 30s behind: the loss of another region can lose the writes of that time"
      - eval_time: 20m
        alertname: CartwheelRegionNeeded
        exp_alerts:
          - exp_labels: {severity: warning, job: cartwheel, instance: web, region: eu}
            exp_annotations:
              summary: "The cluster cannot lose region eu: no other region has all its replicas ready"

  # The nodes of one machine are down. From the fifth minute on, another machine is too.
  - interval: 1m
    input_series:
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", node="db1", machine="a"}'
        values: 0x10
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", node="db1#2", machine="a"}'
        values: 0x10
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", node="db2", machine="b"}'
        values: 1x4 0x5
    promql_expr_test:
      - expr: count(ALERTS{alertname="CartwheelQuorumAtRisk"})
        eval_time: 4m
      - expr: count(ALERTS{alertname="CartwheelQuorumAtRisk", alertstate="firing"})
        eval_time: 8m
        exp_samples: [{labels: '{}', value: 1}]

  # Two nodes refuse the page's token. Neither is down.
  - interval: 1m
    input_series:
      - series: 'up{job="cartwheel", instance="web"}'
        values: 1x60
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", node="node1"}'
        values: 0x10
      - series: 'cartwheel_node_refuses{job="cartwheel", instance="web", node="node1"}'
        values: 1x10
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", node="node2"}'
        values: 0x10
      - series: 'cartwheel_node_refuses{job="cartwheel", instance="web", node="node2"}'
        values: 1x10
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CartwheelRefused"}', value: 1}

  # One follower stops after an hour, and the nodes forget it an hour later. Another goes on. The cluster `new` never had one.
  - interval: 1m
    input_series:
      - series: 'cartwheel_backup_lag_seconds{job="cartwheel", instance="web", backup="dead", folder="/b"}'
        values: 3x60 60+60x60 stale
      - series: 'cartwheel_backup_lag_seconds{job="cartwheel", instance="web", backup="good", folder="/b"}'
        values: 3x300
      - series: 'cartwheel_node_up{job="cartwheel", instance="web", node="node1"}'
        values: 1x300
      - series: 'cartwheel_node_up{job="cartwheel", instance="new", node="node1"}'
        values: 1x300
    promql_expr_test:
      - expr: count by (backup) (ALERTS{alertname="CartwheelBackupStopped"})
        eval_time: 60m
      - expr: count by (backup) (ALERTS{alertname="CartwheelBackupStopped", alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{backup="dead"}', value: 1}]
      - expr: sum by (backup) (count_over_time(ALERTS{alertname="CartwheelBackupStopped", alertstate="firing"}[199m30s]))
        eval_time: 300m
        exp_samples: [{labels: '{backup="dead"}', value: 200}]

  # The follower stops after ten minutes.
  - interval: 1m
    input_series:
      - series: 'cartwheel_backup_complete_seconds{instance="vault"}'
        values: 0+60x10 600x20
    alert_rule_test:
      - eval_time: 14m
        alertname: CartwheelBackupLags
      - eval_time: 20m
        alertname: CartwheelBackupLags
        exp_alerts:
          - exp_labels: {severity: warning, instance: vault}
            exp_annotations:
              summary: "The continuous backup at vault is over five minutes behind, or its clock is wrong"

  - interval: 1h
    input_series:
      - series: 'cartwheel_backup_damage_seconds{instance="vault"}'
        values: _ 3600x30
    alert_rule_test:
      - eval_time: 2h
        alertname: CartwheelBackupDamaged
        exp_alerts:
          - exp_labels: {severity: warning, instance: vault}
            exp_annotations:
              summary: "The continuous backup at vault had a damaged or missing file within the last day"
      - eval_time: 26h
        alertname: CartwheelBackupDamaged

  # Of three followers, one has a clock that is a day ahead, and one has never begun.
  - interval: 1m
    input_series:
      - series: 'cartwheel_backup_complete_seconds{backup="good"}'
        values: 0+60x10
      - series: 'cartwheel_backup_complete_seconds{backup="ahead"}'
        values: 86400+60x10
      - series: 'cartwheel_backup_complete_seconds{backup="never"}'
        values: 0x10
    promql_expr_test:
      - expr: count by (backup) (ALERTS{alertname="CartwheelBackupLags", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{backup="ahead"}', value: 1}
          - {labels: '{backup="never"}', value: 1}

  - interval: 1m
    input_series:
      - series: 'cartwheel_redis_merged_commands_total{instance="shop1"}'
        values: 0x10 1x20
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelRedisMerges
      - eval_time: 15m
        alertname: CartwheelRedisMerges
        exp_alerts:
          - exp_labels: {severity: warning, instance: shop1}
            exp_annotations:
              summary: "The Redis gateway at shop1 has merged commands, so replies may differ from those of one Redis; its log says why"
      - eval_time: 25m
        alertname: CartwheelRedisMerges

  - interval: 1m
    input_series:
      - series: 'cartwheel_redis_overloaded_total{instance="shop1"}'
        values: 0x10 50x20
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelRedisOverloaded
      - eval_time: 15m
        alertname: CartwheelRedisOverloaded
        exp_alerts:
          - exp_labels: {severity: warning, instance: shop1}
            exp_annotations:
              summary: "The Redis gateway at shop1 has refused commands, because the cluster is overloaded"

  - interval: 1m
    input_series:
      - series: 'cartwheel_redis_refused_total{instance="shop1"}'
        values: 0x10 1x80
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelRedisRefuses
      - eval_time: 60m
        alertname: CartwheelRedisRefuses
        exp_alerts:
          - exp_labels: {severity: warning, instance: shop1}
            exp_annotations:
              summary: "The Redis gateway at shop1 has refused a command, and a library may hide that; its log says which and why"
      - eval_time: 80m
        alertname: CartwheelRedisRefuses

  - interval: 1m
    input_series:
      - series: 'cartwheel_near_limit_writes_total{node="node1"}'
        values: 0x10 1x10
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelKeyNearLimit
      - eval_time: 15m
        alertname: CartwheelKeyNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, node: node1}
            exp_annotations:
              summary: "A key is near a limit, at which writes fail; the log of node1 names it"

  - interval: 1m
    input_series:
      - series: 'cartwheel_aside_folders{node="node1"}'
        values: 0x10 1x10 0x10
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelFolderSetAside
      - eval_time: 18m
        alertname: CartwheelFolderSetAside
        exp_alerts:
          - exp_labels: {severity: warning, node: node1}
            exp_annotations:
              summary: "node1 has quarantined a directory, which may have writes that the cluster lacks; see recovery.md#quarantined-data"
      - eval_time: 25m
        alertname: CartwheelFolderSetAside

  - interval: 1m
    input_series:
      - series: 'cartwheel_purge_overdue_seconds{node="node1"}'
        values: 0x4 86400x1 0x3 1800x9 7200x10 # First the node starts before the others.
    alert_rule_test:
      - eval_time: 6m
        alertname: CartwheelPurgeLags
      - eval_time: 20m
        alertname: CartwheelPurgeLags
      - eval_time: 28m
        alertname: CartwheelPurgeLags
        exp_alerts:
          - exp_labels: {severity: warning, node: node1}
            exp_annotations:
              summary: "Expired and deleted keys have waited 2h 0m 0s for their purge on node1; `cartwheel status` there says why"

  # Disks of 100 GB lose 1 GB an hour: by data at node1, and by other files at node2. node3 has stopped at 10 GB.
  - interval: 5m
    input_series:
      - {series: 'cartwheel_disk_free_bytes{node="node1"}', values: 15e9-83e6x60}
      - {series: 'cartwheel_disk_used_bytes{node="node1"}', values: 85e9+83e6x60}
      - {series: 'cartwheel_disk_free_bytes{node="node2"}', values: 99e9 15e9-83e6x59}
      - {series: 'cartwheel_disk_used_bytes{node="node2"}', values: 1e9x60}
      - {series: 'cartwheel_disk_free_bytes{node="node3"}', values: 50e9-1e9x40 10e9x19}
      - {series: 'cartwheel_disk_used_bytes{node="node3"}', values: 50e9+1e9x40 90e9x19}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="CartwheelDiskFull", alertstate="firing"})
        eval_time: 5h
        exp_samples:
          - {labels: '{node="node1"}', value: 1}
          - {labels: '{node="node2"}', value: 1}

  # A join stops after ten minutes. One node that restarts again and again is no rolling restart.
  - interval: 1m
    input_series:
      - series: 'up{job="cartwheel", instance="web"}'
        values: 1x60
      - {series: 'cartwheel_node_ready{node="node1"}', values: 0x60}
      - {series: 'cartwheel_ring_version{node="node1"}', values: 0+1x10 10x49}
      - {series: 'cartwheel_reads_spare_nodes{node="node1"}', values: 1 0x59}
      - {series: 'cartwheel_node_uptime_seconds{node="node1"}', values: 9000+60x60}
      - {series: 'cartwheel_node_uptime_seconds{node="node2"}', values: 5x60}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="CartwheelNotReady"}', value: 1}
          - {labels: '{alertname="CartwheelNoneToSpare"}', value: 1}

  # A scraped gateway and a reported one reach their limits. The first is reported too.
  - interval: 1m
    input_series:
      - {series: 'cartwheel_redis_connections_rejected_total{instance="scraped"}', values: 0x10 5x20}
      - {series: 'cartwheel_redis_info{instance="scraped", gateway="redis://a", machine="app1"}', values: 1x30}
      - {series: 'cartwheel_gateway_connections_rejected_total{instance="page", gateway="redis://a", machine="app1"}', values: 0x10 5x20}
      - {series: 'cartwheel_gateway_connections_rejected_total{instance="page", gateway="http://a", machine="app2"}', values: 0x10 5x20}
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelGatewayFull
      - eval_time: 15m
        alertname: CartwheelGatewayFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: scraped}
            exp_annotations:
              summary: "The gateway at scraped has reached its limit of connections, and has refused or closed some"
          - exp_labels: {severity: warning, instance: page, gateway: "http://a", machine: app2}
            exp_annotations:
              summary: "The gateway at app2 has reached its limit of connections, and has refused or closed some"
      - eval_time: 25m
        alertname: CartwheelGatewayFull

  # Three certificates have 14 days left after 10 minutes, and are renewed after 20.
  - interval: 1m
    input_series:
      - {series: 'cartwheel_gateway_certificate_expiry_timestamp_seconds{instance="page", gateway="web://a"}', values: 1210200x20 9000000x10}
      - {series: 'cartwheel_redis_certificate_expiry_timestamp_seconds{instance="scraped"}', values: 1210200x20 9000000x10}
      - {series: 'cartwheel_redis_info{instance="scraped", gateway="rediss://a", machine="app1"}', values: 1x30}
      - {series: 'cartwheel_gateway_certificate_expiry_timestamp_seconds{instance="page", gateway="rediss://a", machine="app1"}', values: 1210200x20 9000000x10}
      - {series: 'cartwheel_gateway_certificate_expiry_timestamp_seconds{instance="page", gateway="https://a", machine="app2"}', values: 1210200x20 9000000x10}
    alert_rule_test:
      - eval_time: 9m
        alertname: CartwheelCertificateExpires
      - eval_time: 15m
        alertname: CartwheelCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: page, gateway: "web://a"}
            exp_annotations:
              summary: "The TLS certificate of the service at page has expired, or expires within 14 days"
          - exp_labels: {severity: warning, instance: scraped}
            exp_annotations:
              summary: "The TLS certificate of the service at scraped has expired, or expires within 14 days"
          - exp_labels: {severity: warning, instance: page, gateway: "https://a", machine: app2}
            exp_annotations:
              summary: "The TLS certificate of the service at app2 has expired, or expires within 14 days"
      - eval_time: 25m
        alertname: CartwheelCertificateExpires

  # The page reports three gateways. One of them is scraped too, and one is quiet.
  - interval: 1m
    input_series:
      - series: 'cartwheel_gateway_refused_total{instance="page", gateway="redis://a", machine="app1"}'
        values: 0x10 1x20
      - series: 'cartwheel_gateway_refused_total{instance="page", gateway="redis://a", machine="app2"}'
        values: 0x10 1x20
      - series: 'cartwheel_gateway_refused_total{instance="page", gateway="redis://a", machine="app3"}'
        values: 0x30
      - series: 'cartwheel_redis_refused_total{instance="scraped"}'
        values: 0x10 1x20
      - series: 'cartwheel_redis_info{instance="scraped", gateway="redis://a", machine="app2"}'
        values: 1x30
    alert_rule_test:
      - eval_time: 15m
        alertname: CartwheelRedisRefuses
        exp_alerts:
          - exp_labels: {severity: warning, instance: page, gateway: "redis://a", machine: app1}
            exp_annotations:
              summary: "The Redis gateway at app1 has refused a command, and a library may hide that; its log says which and why"
          - exp_labels: {severity: warning, instance: scraped}
            exp_annotations:
              summary: "The Redis gateway at scraped has refused a command, and a library may hide that; its log says which and why"
