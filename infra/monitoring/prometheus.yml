# A Prometheus configuration for the store of the README's first command. Replace the addresses with your own.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: [127.0.0.1:9093]

scrape_configs:
  # The rules and the dashboard rely on this job name.
  - job_name: orleansstore
    static_configs:
      - targets: [127.0.0.1:5101, 127.0.0.1:5102, 127.0.0.1:5103]
