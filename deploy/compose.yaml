# A controller, agents, Prometheus and Grafana on one machine. See docs/operate/compose.md.
#   ./stoker package && docker compose -f deploy/compose.yaml up -d --build
name: stoker

services:
  controller:
    image: localhost/stoker
    build: {context: .., dockerfile: deploy/Containerfile}
    entrypoint: [/opt/stoker/container/controller.sh]
    command: [--listen, 0.0.0.0, --advertise, controller, --gateway, "0.0.0.0:8003"]
    hostname: controller
    environment:
      STOKER_SERVER: https://localhost:8000
    ports: ["127.0.0.1:8000:8000", "127.0.0.1:8003:8003"]
    volumes:
      - controller:/var/lib/stoker
      - agent-secrets:/secrets/agents
      - monitoring-secrets:/secrets/monitoring
    tmpfs: ["/tmp:exec"] # Java unpacks native libraries there
    init: true
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    restart: unless-stopped

  agent:
    image: localhost/stoker
    pull_policy: never
    entrypoint: [/opt/stoker/container/agent.sh]
    command: [--job-user, allotted, --node-metrics, "0.0.0.0:8004", --node-metrics-token, /secrets/agents/metrics-token]
    deploy:
      replicas: ${AGENTS:-2}
    environment:
      STOKER_VIRTUAL_GPUS: ${GPUS:-4}
    # Root, with few capabilities, so that each user's jobs run under an id of their own and can read neither keys nor tokens.
    user: "0"
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID, SETPCAP]
    volumes:
      - agents:/var/lib/stoker
      - agent-secrets:/secrets/agents
    tmpfs: ["/tmp:exec"]
    init: true
    read_only: true
    security_opt: [no-new-privileges]
    restart: unless-stopped
    depends_on: [controller]

  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    entrypoint: [/bin/sh, /etc/stoker/when-ready.sh]
    command:
      - /bin/prometheus
      - --config.file=/etc/prometheus/prometheus.yml
      - --web.config.file=/secrets/monitoring/web.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=35d
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus:/etc/prometheus:ro,z
      - ./container:/etc/stoker:ro,z
      - prometheus:/prometheus
      - monitoring-secrets:/secrets/monitoring:ro
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    restart: unless-stopped
    depends_on: [controller]

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    entrypoint: [/bin/sh, /etc/stoker/when-ready.sh]
    command: [/run.sh]
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /secrets/monitoring/password
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/overview.json
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      STOKER_DASHBOARDS: /etc/grafana/dashboards
      STOKER_PROMETHEUS_URL: http://prometheus:9090
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/provisioning:/etc/grafana/provisioning:ro,z
      - ./grafana/dashboards:/etc/grafana/dashboards:ro,z
      - ./container:/etc/stoker:ro,z
      - grafana:/var/lib/grafana
      - monitoring-secrets:/secrets/monitoring:ro
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    restart: unless-stopped
    depends_on: [prometheus]

volumes:
  controller:
  agents:
  agent-secrets:
  monitoring-secrets:
  prometheus:
  grafana:
