# Used by the monitoring profile of compose.yaml. For your own Prometheus, copy the job and the rules.
global:
  scrape_interval: 10s
  evaluation_interval: 10s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: carillon
    static_configs:
      - targets: ["n1:7791", "n2:7791", "n3:7791"]
