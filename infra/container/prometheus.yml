# Prometheus in compose.yaml, which mounts the rules of infra/monitoring beside this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The rules and the dashboard rely on this job name.
  - job_name: orleansstore
    static_configs:
      - targets: ["dc1:5101", "dc2:5101", "dc3:5101"]
