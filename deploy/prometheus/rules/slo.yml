# Service level objectives over 30 days; see docs/operate/monitor.md. An objective is three series with the label `slo`:
# its error budget, its events a second, and the good ones among them. The burn rates below serve all objectives.
groups:
  - name: stoker-slo
    rules:
      - {record: "stoker:slo_budget:ratio", labels: {slo: api-availability}, expr: vector(0.001)}
      - record: stoker:slo_events:rate5m
        labels: {slo: api-availability}
        expr: sum(rate(stoker_http_request_duration_seconds_count{route=~"/api/.*"}[5m]))
      - record: stoker:slo_good:rate5m
        labels: {slo: api-availability}
        expr: sum(rate(stoker_http_request_duration_seconds_count{route=~"/api/.*", code!~"5.."}[5m]))

      # Without the routes that stream, wait or simulate.
      - {record: "stoker:slo_budget:ratio", labels: {slo: api-latency}, expr: vector(0.01)}
      - record: stoker:slo_events:rate5m
        labels: {slo: api-latency}
        expr: sum(rate(stoker_http_request_duration_seconds_count{route=~"/api/v1/(jobs|nodes|queues)(/.(id|name).)?"}[5m]))
      - record: stoker:slo_good:rate5m
        labels: {slo: api-latency}
        expr: sum(rate(stoker_http_request_duration_seconds_bucket{route=~"/api/v1/(jobs|nodes|queues)(/.(id|name).)?", le="0.5"}[5m]))

      # Every controller counts the same events, so only the leader's are taken.
      - {record: "stoker:slo_budget:ratio", labels: {slo: job-launch}, expr: vector(0.01)}
      - record: stoker:slo_events:rate5m
        labels: {slo: job-launch}
        expr: sum(rate(stoker_bind_duration_seconds_count[5m]) and on (instance) stoker_leader == 1)
      - record: stoker:slo_good:rate5m
        labels: {slo: job-launch}
        expr: sum(rate(stoker_bind_duration_seconds_bucket{le="30.0"}[5m]) and on (instance) stoker_leader == 1)

      - {record: "stoker:slo_budget:ratio", labels: {slo: job-recovery}, expr: vector(0.05)}
      - record: stoker:slo_events:rate5m
        labels: {slo: job-recovery}
        expr: sum(rate(stoker_recovery_seconds_count[5m]) and on (instance) stoker_leader == 1)
      - record: stoker:slo_good:rate5m
        labels: {slo: job-recovery}
        expr: sum(rate(stoker_recovery_seconds_bucket{le="60.0"}[5m]) and on (instance) stoker_leader == 1)

      - {record: "stoker:slo_budget:ratio", labels: {slo: service-availability}, expr: vector(0.001)}
      - record: stoker:slo_events:rate5m
        labels: {slo: service-availability}
        expr: sum(rate(stoker_gateway_requests_total[5m]))
      - record: stoker:slo_good:rate5m
        labels: {slo: service-availability}
        expr: sum(rate(stoker_gateway_requests_total{code!~"5.."}[5m]))

      # When every event is bad, there is no series of good ones.
      - record: stoker:slo_bad:rate5m
        expr: stoker:slo_events:rate5m - stoker:slo_good:rate5m or stoker:slo_events:rate5m

      # A burn rate of 1 uses up the budget in 30 days.
      - record: stoker:slo_burn:ratio
        labels: {window: 5m}
        expr: stoker:slo_bad:rate5m / (stoker:slo_events:rate5m > 0) / stoker:slo_budget:ratio
      - record: stoker:slo_burn:ratio
        labels: {window: 30m}
        expr: sum_over_time(stoker:slo_bad:rate5m[30m]) / (sum_over_time(stoker:slo_events:rate5m[30m]) > 0) / stoker:slo_budget:ratio
      - record: stoker:slo_burn:ratio
        labels: {window: 1h}
        expr: sum_over_time(stoker:slo_bad:rate5m[1h]) / (sum_over_time(stoker:slo_events:rate5m[1h]) > 0) / stoker:slo_budget:ratio
      - record: stoker:slo_burn:ratio
        labels: {window: 2h}
        expr: sum_over_time(stoker:slo_bad:rate5m[2h]) / (sum_over_time(stoker:slo_events:rate5m[2h]) > 0) / stoker:slo_budget:ratio
      - record: stoker:slo_burn:ratio
        labels: {window: 6h}
        expr: sum_over_time(stoker:slo_bad:rate5m[6h]) / (sum_over_time(stoker:slo_events:rate5m[6h]) > 0) / stoker:slo_budget:ratio
      - record: stoker:slo_burn:ratio
        labels: {window: 1d}
        expr: sum_over_time(stoker:slo_bad:rate5m[1d]) / (sum_over_time(stoker:slo_events:rate5m[1d]) > 0) / stoker:slo_budget:ratio
      - record: stoker:slo_burn:ratio
        labels: {window: 3d}
        expr: sum_over_time(stoker:slo_bad:rate5m[3d]) / (sum_over_time(stoker:slo_events:rate5m[3d]) > 0) / stoker:slo_budget:ratio
