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

  # The next two jobs are optional, and add details. No alert fires for their absence.
  - job_name: cartwheel-redis
    static_configs:
      - targets: ["127.0.0.1:7191"]     # the address in --metrics of each `cartwheel redis`

  # The node exporter on the continuous backup's machine. Give it the directory of --metrics:
  # --collector.textfile.directory=/var/lib/cartwheel-backup
  - job_name: cartwheel-backup
    static_configs:
      - targets: ["127.0.0.1:9100"]
    metric_relabel_configs:
      - {source_labels: [__name__], regex: "cartwheel_.*", action: keep}
