# Cases for `promtool test rules` on config/prometheus/rules.yml. test_web.py runs them.
rule_files:
  - rules.yml # of config/prometheus: test_web.py copies it here

evaluation_interval: 1m

tests:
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
