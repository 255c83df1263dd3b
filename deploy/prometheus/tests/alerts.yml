# promtool test rules deploy/prometheus/tests/*.yml
# Each test looks at one time when nothing may fire, and at one when only its alert does. Samples are a minute apart.
rule_files: [../rules/*.yml]
group_eval_order: [stoker-slo, stoker-slo-alerts]
tests:
  - name: StokerErrorBudgetBurnsFast
    interval: 1m
    input_series:
      - {series: 'stoker_http_request_duration_seconds_count{route="/api/v1/version",code="200"}', values: 0+600x60}
      - {series: 'stoker_http_request_duration_seconds_count{route="/api/v1/version",code="503"}', values: 0x20 0+60x40}
    promql_expr_test:
      - {eval_time: 20m, expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: []}
      - {eval_time: 35m, expr: *firing, exp_samples: [{labels: '{alertname="StokerErrorBudgetBurnsFast"}', value: 1}]}
  - name: StokerErrorBudgetBurnsSlowly
    interval: 1m
    input_series:
      - {series: 'stoker_gateway_requests_total{code="200"}', values: 0+1000x150}
      - {series: 'stoker_gateway_requests_total{code="502"}', values: 0x20 0+4x130}
    promql_expr_test:
      - {eval_time: 70m, expr: *firing, exp_samples: []}
      - {eval_time: 140m, expr: *firing, exp_samples: [{labels: '{alertname="StokerErrorBudgetBurnsSlowly"}', value: 1}]}
  - name: StokerNoLeader
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x10 0x20}
      - {series: 'stoker_leader{instance="c2"}', values: 0x30}
    promql_expr_test:
      - {eval_time: 10m, expr: *firing, exp_samples: []}
      - {eval_time: 13m, expr: *firing, exp_samples: [{labels: '{alertname="StokerNoLeader"}', value: 1}]}
  - name: StokerLeaderFlapping
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x10 0 1 0 1x10}
      - {series: 'stoker_leader{instance="c2"}', values: 0x10 1 0 1 0x10}
    promql_expr_test:
      - {eval_time: 12m, expr: *firing, exp_samples: []}
      - {eval_time: 15m, expr: *firing, exp_samples: [{labels: '{alertname="StokerLeaderFlapping"}', value: 1}]}
  - name: StokerJournalSyncSlow
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_journal_sync_seconds', values: 0.2x10 2x20}
    promql_expr_test:
      - {eval_time: 13m, expr: *firing, exp_samples: []}
      - {eval_time: 15m, expr: *firing, exp_samples: [{labels: '{alertname="StokerJournalSyncSlow"}', value: 1}]}
  - name: StokerJournalDamaged
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_journal_damaged_files', values: 0x10 1x20}
    promql_expr_test:
      - {eval_time: 10m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerJournalDamaged"}', value: 1}]}
  - name: StokerTargetDown
    interval: 1m
    input_series:
      - {series: 'up{job="stoker-agent",instance="n1"}', values: 1x10 0x20}
    promql_expr_test:
      - {eval_time: 14m, expr: *firing, exp_samples: []}
      - {eval_time: 17m, expr: *firing, exp_samples: [{labels: '{alertname="StokerTargetDown"}', value: 1}]}
  - name: StokerHeapNearlyFull
    interval: 1m
    input_series:
      - {series: 'jvm_memory_used_bytes{job="stoker-controller",area="heap"}', values: 95 40 95 40 95 40 90x50}
      - {series: 'jvm_memory_max_bytes{job="stoker-controller",area="heap"}', values: 100x60}
    promql_expr_test:
      - {eval_time: 25m, expr: *firing, exp_samples: []}
      - {eval_time: 35m, expr: *firing, exp_samples: [{labels: '{alertname="StokerHeapNearlyFull"}', value: 1}]}
  - name: StokerHistoryDown
    interval: 1m
    input_series:
      - {series: 'stoker_history_up', values: 1x10 0x20}
    promql_expr_test:
      - {eval_time: 14m, expr: *firing, exp_samples: []}
      - {eval_time: 17m, expr: *firing, exp_samples: [{labels: '{alertname="StokerHistoryDown"}', value: 1}]}
  - name: StokerHistoryBacklogHigh
    interval: 1m
    input_series:
      - {series: 'stoker_history_backlog_entries', values: 0+10000x20}
    promql_expr_test:
      - {eval_time: 10m, expr: *firing, exp_samples: []}
      - {eval_time: 14m, expr: *firing, exp_samples: [{labels: '{alertname="StokerHistoryBacklogHigh"}', value: 1}]}
  - name: StokerBackupFailed
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_backup_timestamp_seconds{outcome="complete",instance="c1"}', values: 0x90}
      - {series: 'stoker_backup_timestamp_seconds{outcome="incomplete",instance="c1"}', values: 0x14 900x75}
      - {series: 'stoker_backup_timestamp_seconds{outcome="complete",instance="c2"}', values: 0x29 1800x5}
    promql_expr_test:
      - {eval_time: 14m, expr: *firing, exp_samples: []}
      - {eval_time: 27m, expr: *firing, exp_samples: [{labels: '{alertname="StokerBackupFailed"}', value: 1}]}
      - {eval_time: 80m, expr: *firing, exp_samples: []}
  - name: StokerBackupOverdue
    interval: 5m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x620}
      - {series: 'stoker_backup_timestamp_seconds{outcome="complete",instance="c1"}', values: 0x620}
      - {series: 'stoker_backup_timestamp_seconds{outcome="complete",instance="c2"}', values: 0x11 3600x5}
    promql_expr_test:
      - {eval_time: 2910m, expr: *firing, exp_samples: []}
      - {eval_time: 50h, expr: *firing, exp_samples: [{labels: '{alertname="StokerBackupOverdue"}', value: 1}]}
  - name: StokerAuthFailures
    interval: 1m
    input_series:
      - {series: 'stoker_auth_failures_total{reason="unauthorized"}', values: 0+10x15 150+600x20}
    promql_expr_test:
      - {eval_time: 15m, expr: *firing, exp_samples: []}
      - {eval_time: 30m, expr: *firing, exp_samples: [{labels: '{alertname="StokerAuthFailures"}', value: 1}]}
  - name: StokerMembersRefused
    interval: 1m
    input_series:
      - {series: 'stoker_members_refused_total{reason="old_epoch"}', values: 0+5x40}
      - {series: 'stoker_members_refused_total{reason="expired"}', values: 0x15 1+1x25}
    promql_expr_test:
      - {eval_time: 15m, expr: *firing, exp_samples: []}
      - {eval_time: 30m, expr: *firing, exp_samples: [{labels: '{alertname="StokerMembersRefused"}', value: 1}]}
  - name: StokerNodeLost
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_nodes{pool="real",state="lost",instance="c1"}', values: 0x10 1x20}
      - {series: 'stoker_nodes{pool="real",state="up",instance="c1"}', values: 20x10 19x20}
    promql_expr_test:
      - {eval_time: 18m, expr: *firing, exp_samples: []}
      - {eval_time: 23m, expr: *firing, exp_samples: [{labels: '{alertname="StokerNodeLost"}', value: 1}]}
  - name: StokerNodesLost
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_nodes{pool="real",state="lost",instance="c1"}', values: 0x5 1x4 5x20}
      - {series: 'stoker_nodes{pool="real",state="up",instance="c1"}', values: 19x10 15x20}
    promql_expr_test:
      - {eval_time: 10m, expr: *firing, exp_samples: []}
      - {eval_time: 17m, expr: *firing, exp_samples: [{labels: '{alertname="StokerNodesLost"}', value: 1}]}
  - name: StokerResultsNotMoved
    interval: 1m
    input_series:
      - {series: 'stoker_results_not_moved{node="n1",reason="job 1: no other node is up"}', values: _x10 1x20}
    promql_expr_test:
      - {eval_time: 18m, expr: *firing, exp_samples: []}
      - {eval_time: 23m, expr: *firing, exp_samples: [{labels: '{alertname="StokerResultsNotMoved"}', value: 1}]}
  - name: StokerNodesSuspected
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_nodes{pool="real",state="suspect",instance="c1"}', values: 0x5 1 0x3 1x20}
    promql_expr_test:
      - {eval_time: 7m, expr: *firing, exp_samples: []}
      - {eval_time: 13m, expr: *firing, exp_samples: [{labels: '{alertname="StokerNodesSuspected"}', value: 1}]}
  - name: StokerAgentsStalled
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_stalled_agents{cause="disk",instance="c1"}', values: 0x10 1x20}
    promql_expr_test:
      - {eval_time: 12m, expr: *firing, exp_samples: []}
      - {eval_time: 14m, expr: *firing, exp_samples: [{labels: '{alertname="StokerAgentsStalled"}', value: 1}]}
  - name: StokerWorkersStuck
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_stuck_workers{instance="c1"}', values: 0x10 1x20}
    promql_expr_test:
      - {eval_time: 12m, expr: *firing, exp_samples: []}
      - {eval_time: 14m, expr: *firing, exp_samples: [{labels: '{alertname="StokerWorkersStuck"}', value: 1}]}
  - name: StokerStartsRefused
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_refused_starts_total{node="n1",instance="c1"}', values: 0x2 1x20 2+1x30}
    promql_expr_test:
      - {eval_time: 20m, expr: *firing, exp_samples: []}
      - {eval_time: 42m, expr: *firing, exp_samples: [{labels: '{alertname="StokerStartsRefused"}', value: 1}]}
  - name: StokerNodeFailsJobs
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_failing_nodes_total{instance="c1"}', values: 0x10 1x60}
    promql_expr_test:
      - {eval_time: 9m, expr: *firing, exp_samples: []}
      - {eval_time: 13m, expr: *firing, exp_samples: [{labels: '{alertname="StokerNodeFailsJobs"}', value: 1}]}
  - name: StokerAgentDisconnected
    interval: 1m
    input_series:
      - {series: 'stoker_agent_registered', values: 1x10 0x20}
    promql_expr_test:
      - {eval_time: 14m, expr: *firing, exp_samples: []}
      - {eval_time: 17m, expr: *firing, exp_samples: [{labels: '{alertname="StokerAgentDisconnected"}', value: 1}]}
  - name: StokerCertificateExpiresSoon
    interval: 1m
    input_series:
      - {series: 'stoker_agent_certificate_expiry_timestamp_seconds', values: 1210200x20}
    promql_expr_test:
      - {eval_time: 9m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerCertificateExpiresSoon"}', value: 1}]}
  - name: StokerCredentialExpiresSoon
    interval: 1m
    input_series:
      - {series: 'stoker_expiry_timestamp_seconds{kind="token"}', values: 605400x20}
    promql_expr_test:
      - {eval_time: 9m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerCredentialExpiresSoon"}', value: 1}]}
  - name: StokerAbsentNodeCertificateExpiresSoon
    interval: 1m
    input_series:
      - {series: 'stoker_absent_node_certificate_expiry_timestamp_seconds{node="n1"}', values: 1210200x20}
    promql_expr_test:
      - {eval_time: 9m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerAbsentNodeCertificateExpiresSoon"}', value: 1}]}
  - name: StokerGatewayCertificateExpiresSoon
    interval: 1m
    input_series:
      - {series: 'stoker_gateway_certificate_expiry_timestamp_seconds', values: 1210200x20}
    promql_expr_test:
      - {eval_time: 9m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerGatewayCertificateExpiresSoon"}', value: 1}]}
  - name: StokerClockStepped
    interval: 1m
    input_series:
      - {series: 'stoker_clock_steps_total', values: 0x10 1x10}
    promql_expr_test:
      - {eval_time: 9m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerClockStepped"}', value: 1}]}
  - name: StokerDiskAlmostFull
    interval: 1m
    input_series:
      - {series: 'stoker_disk_free_ratio{kind="node"}', values: 0.04x20}
      - {series: 'stoker_disk_free_ratio{kind="controller"}', values: 0.5x20}
    promql_expr_test:
      - {eval_time: 9m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerDiskAlmostFull"}', value: 1}]}
  - name: StokerResultsDeletedEarly
    interval: 1m
    input_series:
      - {series: 'stoker_early_deletion_timestamp_seconds{node="n1",kind="results"}', values: _x5 300x70}
    promql_expr_test:
      - {eval_time: 4m, expr: *firing, exp_samples: []}
      - {eval_time: 7m, expr: *firing, exp_samples: [{labels: '{alertname="StokerResultsDeletedEarly"}', value: 1}]}
      - {eval_time: 70m, expr: *firing, exp_samples: []}
  - name: StokerCachesDeletedEarly
    interval: 1m
    input_series:
      - {series: 'stoker_early_deletion_timestamp_seconds{kind="uploads"}', values: _x5 300x70}
    promql_expr_test:
      - {eval_time: 4m, expr: *firing, exp_samples: []}
      - {eval_time: 7m, expr: *firing, exp_samples: [{labels: '{alertname="StokerCachesDeletedEarly"}', value: 1}]}
      - {eval_time: 70m, expr: *firing, exp_samples: []}
  - name: StokerPoolCannotResize
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_pool_consecutive_failures{pool="cloud",action="resume",instance="c1"}', values: 2x15 3x20}
    promql_expr_test:
      - {eval_time: 15m, expr: *firing, exp_samples: []}
      - {eval_time: 27m, expr: *firing, exp_samples: [{labels: '{alertname="StokerPoolCannotResize"}', value: 1}]}
  - name: StokerGpusQuarantined
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_quarantined_gpus{reason="xid",instance="c1"}', values: 0x10 1x30}
    promql_expr_test:
      - {eval_time: 20m, expr: *firing, exp_samples: []}
      - {eval_time: 27m, expr: *firing, exp_samples: [{labels: '{alertname="StokerGpusQuarantined"}', value: 1}]}
  - name: StokerGpusNotReady
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_gpus{state="not_ready",instance="c1"}', values: 0x10 8x30}
    promql_expr_test:
      - {eval_time: 20m, expr: *firing, exp_samples: []}
      - {eval_time: 27m, expr: *firing, exp_samples: [{labels: '{alertname="StokerGpusNotReady"}', value: 1}]}
  - name: StokerGpuMemoryDegrading
    interval: 1m
    input_series:
      - {series: 'stoker_gpu_remapped_rows{gpu="0"}', values: 2x10 3x10}
      - {series: 'DCGM_FI_DEV_ECC_SBE_VOL_TOTAL{gpu="1"}', values: 5000+1x10 9000x10}
    promql_expr_test:
      - {eval_time: 10m, expr: *firing, exp_samples: []}
      - {eval_time: 13m, expr: *firing, exp_samples: [{labels: '{alertname="StokerGpuMemoryDegrading"}', value: 2}]}
  - name: StokerGpuThrottled
    interval: 1m
    input_series:
      - {series: 'stoker_gpu_throttled{gpu="0"}', values: 0x5 1 0x10 1x30}
    promql_expr_test:
      - {eval_time: 18m, expr: *firing, exp_samples: []}
      - {eval_time: 33m, expr: *firing, exp_samples: [{labels: '{alertname="StokerGpuThrottled"}', value: 1}]}
  - name: StokerNvlinkDegraded
    interval: 1m
    input_series:
      - {series: 'stoker_gpu_nvlink_errors{gpu="0"}', values: 0+1x10 100+100x20}
      - {series: 'stoker_gpu_nvlinks_up{gpu="1"}', values: 18x10 17x20}
    promql_expr_test:
      - {eval_time: 10m, expr: *firing, exp_samples: []}
      - {eval_time: 20m, expr: *firing, exp_samples: [{labels: '{alertname="StokerNvlinkDegraded"}', value: 2}]}
  - name: StokerQueueStarved
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_oldest_pending_job_age_seconds{queue="a",instance="c1"}', values: 21000+60x40}
      - {series: 'stoker_scheduler_queue_depth{queue="a",instance="c1"}', values: 3x40}
      - {series: 'stoker_oldest_pending_job_age_seconds{queue="b",instance="c1"}', values: 21000+60x40}
      - {series: 'stoker_scheduler_queue_depth{queue="b",instance="c1"}', values: 3x40}
      - {series: 'stoker_jobs_started_total{queue="b",kind="batch",instance="c1"}', values: 0+1x40}
    promql_expr_test:
      - {eval_time: 20m, expr: *firing, exp_samples: []}
      - {eval_time: 30m, expr: *firing, exp_samples: [{labels: '{alertname="StokerQueueStarved"}', value: 1}]}
  - name: StokerJobsFailing
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_jobs_finished_total{queue="a",outcome="failed",instance="c1"}', values: 0+1x40 50+10x40}
      - {series: 'stoker_jobs_finished_total{queue="a",outcome="succeeded",instance="c1"}', values: 0+3x80}
    promql_expr_test:
      - {eval_time: 40m, expr: *firing, exp_samples: []}
      - {eval_time: 70m, expr: *firing, exp_samples: [{labels: '{alertname="StokerJobsFailing"}', value: 1}]}
  - name: StokerDeadlinesAtRisk
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_job_deadlines_at_risk_total{queue="a",instance="c1"}', values: _x10 1x30}
    promql_expr_test:
      - {eval_time: 30m, expr: *firing, exp_samples: []}
      - {eval_time: 12m, expr: *firing, exp_samples: [{labels: '{alertname="StokerDeadlinesAtRisk"}', value: 1}]}
  - name: StokerServiceBelowDesired
    interval: 1m
    input_series:
      - {series: 'stoker_leader{instance="c1"}', values: 1x200}
      - {series: 'stoker_service_ready_replicas{service="chat",instance="c1"}', values: 3x10 2x30}
      - {series: 'stoker_service_desired_replicas{service="chat",instance="c1"}', values: 3x40}
    promql_expr_test:
      - {eval_time: 20m, expr: *firing, exp_samples: []}
      - {eval_time: 27m, expr: *firing, exp_samples: [{labels: '{alertname="StokerServiceBelowDesired"}', value: 1}]}
  - name: StokerGatewayDisconnected
    interval: 1m
    input_series:
      - {series: 'stoker_gateway_connected', values: 1x10 0x20}
    promql_expr_test:
      - {eval_time: 11m, expr: *firing, exp_samples: []}
      - {eval_time: 14m, expr: *firing, exp_samples: [{labels: '{alertname="StokerGatewayDisconnected"}', value: 1}]}
