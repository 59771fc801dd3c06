# Alerts for a cluster with n = 3 and r = w = 2. The comments `Advice` are also in metrics.md.
groups:
  - name: cartwheel
    rules:
      # One node after another is restarted. Some node is then down at nearly each scrape.
      - record: cartwheel:rolling_restart
        expr: count by (job, instance) (cartwheel_node_uptime_seconds < 300) > 1

      - alert: CartwheelUnwatched
        # Advice: Restart `cartwheel web`; the cluster serves without it. This also fires if the job `cartwheel` has no
        #   target, as when the dashboard's pod is gone.
        # Under service discovery, a target that is gone has no series.
        expr: up{job="cartwheel"} == 0 or absent(up{job="cartwheel"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "`cartwheel web` {{ with $labels.instance }}at {{ . }} does not answer{{ else }}is no target of Prometheus{{ end }}, so nobody watches the cluster"

      - alert: CartwheelRefused
        # Advice: Give `cartwheel web` a new token of a user with `--monitor` (security.md#users).
        expr: count by (job, instance) (cartwheel_node_refuses == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes run, but refuse the credentials of `cartwheel web` at {{ $labels.instance }}: give it a new token"

      - alert: CartwheelNodeDown
        # Advice: Repair the fault that `cartwheel status` names, or else the node's log. Then start the node, or
        #   replace it (members.md#remove-a-dead-node).
        expr: cartwheel_node_up == 0 unless on (job, instance, node) cartwheel_node_refuses == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}{{ if $labels.machine }} on {{ $labels.machine }}{{ end }} does not answer; others serve its keys and keep hints for it"

      - alert: CartwheelUnavailable
        # Advice: Start the nodes that are down, or make room on full disks. `cartwheel status` names the nodes.
        expr: cartwheel_partitions_unreadable > 0 or cartwheel_partitions_unwritable > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Through {{ $labels.node }} the keys of {{ $value }} partitions cannot be read, or not be written"

      - alert: CartwheelSecondCluster
        # Advice: Find your case in recovery.md#two-clusters-of-one-name before you change anything. `cartwheel status`
        #   names the nodes.
        expr: count by (job, instance) (cartwheel_second_cluster == 1) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Two clusters of one name claim the same address, so clients may write to either. `cartwheel status` names the nodes. Before you change anything, find your case in recovery.md#two-clusters-of-one-name"

      - alert: CartwheelLocksUnavailable
        # Advice: Start the nodes that are down, or repair the link between the regions (regions.md#losing-a-region).
        expr: cartwheel_partitions_undecidable > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Through {{ $labels.node }} conditional writes (locks) fail in {{ $value }} partitions: `cartwheel status` says what they need"

      - alert: CartwheelNoneToSpare
        # Advice: Repair the fault that `cartwheel status` names. Stop no other node.
        expr: |
          ((cartwheel_reads_spare_nodes == 0 and max_over_time(cartwheel_reads_spare_nodes[1d]) > 0)
            or (cartwheel_votes_spare_nodes == 0 and max_over_time(cartwheel_votes_spare_nodes[1d]) > 0)
            or (cartwheel_writes_spare_nodes == 0 and max_over_time(cartwheel_writes_spare_nodes[1d]) > 0))
            unless on (job, instance) cartwheel:rolling_restart
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} says that one more failure ends reads or writes: a node is down, being rebuilt, or its disk is full"

      - alert: CartwheelHintsFull
        # Advice: Start or remove the node that is down, or raise `limits/hints` if the disks have room.
        expr: cartwheel_hints_full == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} keeps no more writes for nodes that are away: limits/hints is reached"

      - alert: CartwheelPaused
        # Advice: Run `cartwheel --node ENDPOINT resume all`.
        expr: cartwheel_background_paused > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Background work at {{ $labels.node }} has been paused for an hour: was it forgotten?"

      - alert: CartwheelQuorumAtRisk
        # Advice: Some writes might exist only on the dead nodes. Start one of them before you `remove` any.
        # The nodes of a machine count once, if they have that label.
        expr: |
          count by (job, instance, region) (
            count by (job, instance, region, machine) (cartwheel_node_up{machine!=""} == 0 unless on (job, instance, node) cartwheel_node_refuses == 1)
            or (cartwheel_node_up{machine=""} == 0 unless on (job, instance, node) cartwheel_node_refuses == 1)) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes do not answer: keys that they share may have no quorum of owners"

      - alert: CartwheelLinkDown
        # Advice: Check firewalls and routes for `listen/peer` and `listen/gossip`.
        expr: cartwheel_peers_down > 0 unless on (job, instance) cartwheel_node_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} does not reach {{ $value }} nodes that do answer: look at the network between them"

      - alert: CartwheelRegionLags
        # Advice: Check the link to the lagging region, and start any nodes that are down there.
        expr: cartwheel_region_lag_seconds > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Region {{ $labels.region }} is {{ $value | humanizeDuration }} behind: the loss of another region can lose the writes of that time"

      - alert: CartwheelRegionNeeded
        # Advice: as for CartwheelNoneToSpare
        expr: |
          cartwheel_region_can_lose == 0 and on (job, instance) count by (job, instance) (cartwheel_region_replicas > 0) > 1
            unless on (job, instance) cartwheel:rolling_restart
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cluster cannot lose region {{ $labels.region }}: no other region has all its replicas ready"

      - alert: CartwheelNotReady
        # Advice: Run `cartwheel --node ENDPOINT status`. Usually the node waits for a member that you must start.
        expr: cartwheel_node_ready == 0 unless changes(cartwheel_ring_version[15m]) > 0 # each finished slot changes the ring
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is not ready, and no slot has been moved or rebuilt for half an hour"

      - alert: CartwheelRingsDiffer
        # Advice: as for CartwheelLinkDown
        expr: |
          max by (job, instance) (cartwheel_ring_version) - min by (job, instance) (cartwheel_ring_version) > 0
            unless on (job, instance) cartwheel_transfers > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Nodes have known different rings for ten minutes: gossip does not get through"

      - alert: CartwheelOldHints
        # Advice: Start the node that is down. Remove it only if it will never return.
        expr: cartwheel_hint_oldest_seconds > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has kept hints for over an hour: start the node that they are for; remove it only if it will never return"

      - alert: CartwheelClockOff
        # Advice: Set the machine's clock (NTP). The node needs no restart.
        expr: abs(cartwheel_clock_offset_seconds) >= 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.node }} is {{ $value | humanizeDuration }} off, so ttl, locks and last-write-wins are at risk: set it (NTP)"

      - alert: CartwheelExpiryBlocked
        # Advice: as for CartwheelOldHints
        expr: cartwheel_expiry_blocked == 1 unless on (job, instance) cartwheel:rolling_restart
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Expired values stay on the disk of {{ $labels.node }} because a member is down: start it; remove it only if it will never return"

      - alert: CartwheelPurgeLags
        # Advice: Run `cartwheel status` on that node, and fix the cause that it names
        #   (disk-space.md#purges-that-are-overdue).
        expr: cartwheel_purge_overdue_seconds > 1800
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Expired and deleted keys have waited {{ $value | humanizeDuration }} for their purge on {{ $labels.node }}; `cartwheel status` there says why"

      - alert: CartwheelDiskFull
        # Advice: Make room (disk-space.md#the-disk-is-full), or add a node.
        # An import or a join fills a disk quickly, and then ends. So the trend counts only for the last fifth, and while it lasts.
        expr: |
          cartwheel_disk_full == 1 or cartwheel_disk_free_bytes < 1e9
            or (cartwheel_disk_free_bytes < 0.2 * max_over_time((cartwheel_disk_free_bytes + cartwheel_disk_used_bytes)[1d:5m])
              and predict_linear(cartwheel_disk_free_bytes[6h], 86400) < 64 * 1024 * 1024
              and predict_linear(cartwheel_disk_free_bytes[1h], 86400) < 64 * 1024 * 1024)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} is about to be read-only: it takes no writes with less than 64 MB free, or less than its next checkpoint needs"

      - alert: CartwheelBackupStopped
        # Advice: Restart the backup process, or repair the fault that its log names. If you have retired or moved it,
        #   silence `CartwheelBackupStopped`, which ends 14 days after `status` last listed the backup. Neither alert
        #   fires if there has never been a backup.
        # The nodes forget a silent follower after a day, or when they restart. So Prometheus remembers it.
        expr: |
          cartwheel_backup_lag_seconds > 300
            or (last_over_time(cartwheel_backup_lag_seconds[14d]) unless cartwheel_backup_lag_seconds
              and on (job, instance) cartwheel_node_up == 1)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The continuous backup {{ $labels.backup }} ({{ $labels.folder }}) has stopped, or is over five minutes behind"

      - alert: CartwheelBackupLags
        # Advice: as for CartwheelBackupStopped
        expr: abs(time() - cartwheel_backup_complete_seconds) > 300 # a clock that is ahead would hide a lag
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The continuous backup at {{ $labels.instance }} is over five minutes behind, or its clock is wrong"

      - alert: CartwheelBackupDamaged
        # Advice: Check the backup's disk. The backup repairs itself (backups.md#corruption-in-the-backup).
        expr: |
          time() - cartwheel_backup_damage_seconds < 86400
            or (time() - cartwheel_backup_reported_damage_seconds < 86400 unless on (backup) cartwheel_backup_complete_seconds)
        labels: {severity: warning}
        annotations:
          summary: "The continuous backup at {{ or $labels.machine $labels.instance }} had a damaged or missing file within the last day"

      - alert: CartwheelRedisMerges
        # Advice: Read the gateway's log. Start the nodes that are down, repair the link, or make room on a full disk.
        # Here and below, the dashboard has the counts of each gateway. If a gateway is scraped too, only its own count.
        expr: |
          increase(cartwheel_redis_merged_commands_total[10m]) > 0
            or (increase(cartwheel_gateway_merged_commands_total[10m]) > 0 unless on (gateway, machine) last_over_time(cartwheel_redis_info[10m]))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The Redis gateway at {{ or $labels.machine $labels.instance }} has merged commands, so replies may differ from those of one Redis; its log says why"

      - alert: CartwheelRedisOverloaded
        # Advice: as for CartwheelOverloaded
        expr: |
          increase(cartwheel_redis_overloaded_total[10m]) > 0
            or (increase(cartwheel_gateway_overloaded_total[10m]) > 0 unless on (gateway, machine) last_over_time(cartwheel_redis_info[10m]))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The Redis gateway at {{ or $labels.machine $labels.instance }} has refused commands, because the cluster is overloaded"

      - alert: CartwheelRedisRefuses
        # Advice: Follow the advice in the gateway's log. `INFO refusals` shows the rejected commands, and `cartwheel
        #   hotkeys` finds a key at a size limit.
        expr: |
          increase(cartwheel_redis_refused_total[1h]) > 0
            or (increase(cartwheel_gateway_refused_total[1h]) > 0 unless on (gateway, machine) last_over_time(cartwheel_redis_info[1h]))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The Redis gateway at {{ or $labels.machine $labels.instance }} has refused a command, and a library may hide that; its log says which and why"

      - alert: CartwheelGatewayFull
        # Advice: Look for a client that leaks connections, or add a gateway. If the gateway's log names a limit below
        #   10,000 for Redis or 1000 for HTTP, raise `ulimit -n`.
        expr: |
          increase(cartwheel_redis_connections_rejected_total[10m]) > 0
            or (increase(cartwheel_gateway_connections_rejected_total[10m]) > 0 unless on (gateway, machine) last_over_time(cartwheel_redis_info[10m]))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The gateway at {{ or $labels.machine $labels.instance }} has reached its limit of connections, and has refused or closed some"

      - alert: CartwheelCertificateExpires
        # Advice: Renew the certificate (security.md#renewing-and-rotating-tls-certificates). If you have, the service's log
        #   says why the old one stays in use.
        expr: |
          (cartwheel_redis_certificate_expiry_timestamp_seconds
            or (cartwheel_gateway_certificate_expiry_timestamp_seconds unless on (gateway, machine) last_over_time(cartwheel_redis_info[10m])))
            - time() < 14 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of the service at {{ or $labels.machine $labels.instance }} has expired, or expires within 14 days"

      - alert: CartwheelKeyNearLimit
        # Advice: Split the key that the node's log names, or merge its siblings.
        expr: increase(cartwheel_near_limit_writes_total[1h]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A key is near a limit, at which writes fail; the log of {{ $labels.node }} names it"

      - alert: CartwheelFolderSetAside
        # Advice: Import the quarantined directory, or delete it (recovery.md#quarantined-data).
        expr: cartwheel_aside_folders > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has quarantined a directory, which may have writes that the cluster lacks; see recovery.md#quarantined-data"

      - alert: CartwheelErrors
        # Advice: Look up the label `status` in protocol.md#3-replies. For `timeout` and `unknown`, look for a slow or
        #   failing node.
        # Here and below, the range is shorter than `for`, so that one burst cannot fire the alert.
        expr: |
          sum by (job, instance, node) (rate(cartwheel_errors_total{status=~"unavailable|timeout|unknown|overloaded|read_only|internal"}[2m]))
            > 0.01 * sum by (job, instance, node) (rate(cartwheel_gets_total[2m]) + rate(cartwheel_puts_total[2m]) + rate(cartwheel_deletes_total[2m])
              + rate(cartwheel_adds_total[2m]))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than one request in a hundred fails at {{ $labels.node }}"

      - alert: CartwheelOverloaded
        # Advice: Lower the load, or add CPUs, disks or nodes (operations.md#overload).
        expr: avg_over_time(cartwheel_node_overloaded[2m]) > 0.5
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} is overloaded and refuses requests; it is short of {{ $labels.resource }}"

      - alert: CartwheelSlow
        # Advice: Compare the nodes (operations.md#diagnosing-slow-requests).
        expr: |
          histogram_quantile(0.99, sum by (job, instance, node, op, le) (rate(cartwheel_request_duration_seconds_bucket{op=~"get|put"}[5m]))) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "One {{ $labels.op }} in a hundred at {{ $labels.node }} takes over 100 ms"
