# Three datacenters with Prometheus and Grafana on one machine, for trying the store out. This store is OPEN: there is no TLS
# and no access control, so all ports are published on loopback only. See infra/docs/operate/deployment.md.
name: orleansstore

x-datacenter: &datacenter
  image: orleansstore:0.10.0
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: 1g
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    # The image has no curl.
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/5101 && printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 5s
    start_period: 2m

x-settings: &settings
  ORLEANSSTORE__HTTP: 0.0.0.0:5101
  ORLEANSSTORE__GATEWAYPORT: "5201"
  ORLEANSSTORE__SILOPORT: "5301"
  ORLEANSSTORE__INSECUREPEERS: "true"
  ORLEANSSTORE__ACCESS: "off"
  ORLEANSSTORE__ALLOWEDHOSTS: dc1,dc2,dc3

services:
  dc1:
    <<: *datacenter
    build: {context: ../.., dockerfile: infra/container/Containerfile}
    environment:
      <<: *settings
      ORLEANSSTORE__DATACENTER: dc1
      ORLEANSSTORE__ADVERTISE: 172.30.51.11
      ORLEANSSTORE__REMOTES: dc2=172.30.51.12:5201,dc3=172.30.51.13:5201
      ORLEANSSTORE__PUBLICHTTP: http://127.0.0.1:5101
    networks: {default: {ipv4_address: 172.30.51.11}}
    ports: ["127.0.0.1:5101:5101"]
    volumes: ["dc1:/var/lib/orleansstore"]

  dc2:
    <<: *datacenter
    environment:
      <<: *settings
      ORLEANSSTORE__DATACENTER: dc2
      ORLEANSSTORE__ADVERTISE: 172.30.51.12
      ORLEANSSTORE__REMOTES: dc1=172.30.51.11:5201,dc3=172.30.51.13:5201
      ORLEANSSTORE__PUBLICHTTP: http://127.0.0.1:5102
    networks: {default: {ipv4_address: 172.30.51.12}}
    ports: ["127.0.0.1:5102:5101"]
    volumes: ["dc2:/var/lib/orleansstore"]

  dc3:
    <<: *datacenter
    environment:
      <<: *settings
      ORLEANSSTORE__DATACENTER: dc3
      ORLEANSSTORE__ADVERTISE: 172.30.51.13
      ORLEANSSTORE__REMOTES: dc1=172.30.51.11:5201,dc2=172.30.51.12:5201
      ORLEANSSTORE__PUBLICHTTP: http://127.0.0.1:5103
    networks: {default: {ipv4_address: 172.30.51.13}}
    ports: ["127.0.0.1:5103:5101"]
    volumes: ["dc3:/var/lib/orleansstore"]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/orleansstore.json
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/datasources.yml:/etc/grafana/provisioning/datasources/orleansstore.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/orleansstore.yml:ro
      - ../monitoring/dashboard.json:/etc/grafana/dashboards/orleansstore.json:ro

networks:
  default:
    ipam:
      # An Orleans silo needs its own IP address as a setting. The other containers get theirs from the upper half.
      config: [{subnet: 172.30.51.0/24, ip_range: 172.30.51.128/25}]

volumes:
  dc1:
  dc2:
  dc3:
  prometheus:
