name: chat
num_nodes: 2
service:
  readiness_probe: {path: /health, initial_delay_seconds: 900, timeout_seconds: 20}
  replica_policy: {min_replicas: 2, max_replicas: 6, target_qps_per_replica: 2.5, upscale_delay_seconds: 60, downscale_delay_seconds: 600}
  load_balancing_policy: round_robin
resources: {accelerators: L4, ports: 8080, job_recovery: {max_restarts_on_errors: 1}}
run: echo --port=8080 localhost:8080/v1
