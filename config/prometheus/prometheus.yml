# A complete Prometheus configuration. It scrapes one `cartwheel web`, which reports on all nodes of
# its cluster. Node names are in the label `node`, so the target stands for the cluster.
global:
  scrape_interval: 15s

rule_files:
  - rules.yml

scrape_configs:
  - job_name: cartwheel
    static_configs:
      - targets: ["127.0.0.1:7180"]     # the address or name in --listen of `cartwheel web`
        labels:
          cluster: demo
