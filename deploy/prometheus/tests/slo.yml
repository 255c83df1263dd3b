# The burn rate of each objective, from known shares of bad events. A follower's counts must not matter.
rule_files: [../rules/slo.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x10}
      - {series: 'stoker_leader{instance="c2"}', values: 0x10}
      - {series: 'stoker_http_request_duration_seconds_count{route="/api/v1/jobs/{id}",code="200"}', values: 0+600x10}
      - {series: 'stoker_http_request_duration_seconds_bucket{route="/api/v1/jobs/{id}",code="200",le="0.5"}', values: 0+570x10}
      - {series: 'stoker_http_request_duration_seconds_count{route="/api/v1/stream",code="503"}', values: 0+200x10}
      - {series: 'stoker_bind_duration_seconds_count{instance="c1"}', values: 0+100x10}
      - {series: 'stoker_bind_duration_seconds_bucket{instance="c1",le="30.0"}', values: 0+98x10}
      - {series: 'stoker_bind_duration_seconds_count{instance="c2"}', values: 0+100x10}
      - {series: 'stoker_recovery_seconds_count{instance="c1"}', values: 0+10x10}
      - {series: 'stoker_recovery_seconds_bucket{instance="c1",le="60.0"}', values: 0+5x10}
      - {series: 'stoker_gateway_requests_total{code="503"}', values: 0+10x10}
    promql_expr_test:
      - eval_time: 10m
        expr: round(max by (slo) (stoker:slo_burn:ratio{window="1h"}))
        exp_samples:
          - {labels: '{slo="api-availability"}', value: 250}
          - {labels: '{slo="api-latency"}', value: 5}
          - {labels: '{slo="job-launch"}', value: 2}
          - {labels: '{slo="job-recovery"}', value: 10}
          - {labels: '{slo="service-availability"}', value: 1000}
