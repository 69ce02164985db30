apiVersion: 1
providers:
  - name: OrleansStore
    type: file
    options:
      path: /etc/grafana/dashboards
