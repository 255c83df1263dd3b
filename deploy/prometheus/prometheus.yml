# Prometheus for deploy/compose.yaml. For another cluster, change the targets and the paths of the secrets, and keep
# the names of the jobs: rules and dashboards use them.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [rules/*.yml]

scrape_configs:
  # List every controller. A separate gateway needs a job like this one, named stoker-gateway.
  - job_name: stoker-controller
    scheme: https
    tls_config: {ca_file: /secrets/monitoring/ca.pem}
    authorization: {credentials_file: /secrets/monitoring/token}
    static_configs: [{targets: ["controller:8000"]}]

  # Agents also give the telemetry of their GPUs, so the controller's /metrics/gpu would count each GPU twice.
  - job_name: stoker-agent
    scheme: https
    tls_config: {ca_file: /secrets/monitoring/ca.pem, server_name: node.stoker.invalid}
    authorization: {credentials_file: /secrets/monitoring/agent-token}
    dns_sd_configs: [{names: [agent], type: A, port: 8004, refresh_interval: 10s}]
