# Each alert has a section in docs/operate/alerts.md and a test in ../tests/alerts.yml.
groups:
  - name: stoker-slo-alerts
    rules:
      - alert: StokerErrorBudgetBurnsFast
        expr: |
          max by (slo) (stoker:slo_burn:ratio{window="1h"}) > 14.4 and on (slo) stoker:slo_burn:ratio{window="5m"} > 14.4
          or max by (slo) (stoker:slo_burn:ratio{window="6h"}) > 6 and on (slo) stoker:slo_burn:ratio{window="30m"} > 6
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The objective {{ $labels.slo }} uses up its error budget within five days"
          runbook: docs/operate/alerts.md#stokererrorbudgetburnsfast
      - alert: StokerErrorBudgetBurnsSlowly
        expr: |
          max by (slo) (stoker:slo_burn:ratio{window="1d"}) > 3 and on (slo) stoker:slo_burn:ratio{window="2h"} > 3
          or max by (slo) (stoker:slo_burn:ratio{window="3d"}) > 1 and on (slo) stoker:slo_burn:ratio{window="6h"} > 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The objective {{ $labels.slo }} uses up its error budget within 30 days"
          runbook: docs/operate/alerts.md#stokererrorbudgetburnsslowly
  - name: stoker-control-plane-alerts
    rules:
      - alert: StokerNoLeader
        expr: max(stoker_leader) == 0 or max(up{job="stoker-controller"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No controller leads: no job starts"
          runbook: docs/operate/alerts.md#stokernoleader
      - alert: StokerLeaderFlapping
        expr: max(changes(stoker_leader[15m])) >= 4
        labels: {severity: warning}
        annotations:
          summary: "The leader changes again and again"
          runbook: docs/operate/alerts.md#stokerleaderflapping
      - alert: StokerJournalSyncSlow
        expr: stoker_journal_sync_seconds > 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes over a second for a journal entry"
          runbook: docs/operate/alerts.md#stokerjournalsyncslow
      - alert: StokerJournalDamaged
        expr: stoker_journal_damaged_files > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found damaged files in its journal"
          runbook: docs/operate/alerts.md#stokerjournaldamaged
      - alert: StokerTargetDown
        expr: up{job=~"stoker-.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} cannot be scraped"
          runbook: docs/operate/alerts.md#stokertargetdown
      - alert: StokerHeapNearlyFull
        expr: min_over_time(jvm_memory_used_bytes{job=~"stoker-.*", area="heap"}[10m]) / jvm_memory_max_bytes > 0.85
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays above 85 %"
          runbook: docs/operate/alerts.md#stokerheapnearlyfull
      - alert: StokerHistoryDown
        expr: stoker_history_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The history database of {{ $labels.instance }} is down"
          runbook: docs/operate/alerts.md#stokerhistorydown
      - alert: StokerHistoryBacklogHigh
        expr: stoker_history_backlog_entries > 100000
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The history of {{ $labels.instance }} is about to get a gap"
          runbook: docs/operate/alerts.md#stokerhistorybackloghigh
      # Any controller may serve a backup. The range remembers one that is away or was replaced.
      - alert: StokerBackupFailed
        expr: max(max_over_time(stoker_backup_timestamp_seconds{outcome!="complete"}[7d])) > max(max_over_time(stoker_backup_timestamp_seconds{outcome="complete"}[7d]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The last backup failed, or lacks a part"
          runbook: docs/operate/alerts.md#stokerbackupfailed
      - alert: StokerBackupOverdue
        expr: time() - (max(max_over_time(stoker_backup_timestamp_seconds{outcome="complete"}[7d])) > 0) > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The last complete backup is more than two days old"
          runbook: docs/operate/alerts.md#stokerbackupoverdue
      - alert: StokerAuthFailures
        expr: sum(rate(stoker_auth_failures_total[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than one request a second is refused"
          runbook: docs/operate/alerts.md#stokerauthfailures
      - alert: StokerMembersRefused
        expr: sum by (reason) (rate(stoker_members_refused_total{reason!="old_epoch"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Machines are refused: {{ $labels.reason }}"
          runbook: docs/operate/alerts.md#stokermembersrefused
  - name: stoker-nodes-alerts
    rules:
      - alert: StokerNodeLost
        expr: |
          sum by (pool) (stoker_nodes{state="lost"} and on (instance) stoker_leader == 1) > 0
          unless on (pool) ALERTS{alertname="StokerNodesLost"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} of the {{ $labels.pool }} nodes are lost"
          runbook: docs/operate/alerts.md#stokernodelost
      - alert: StokerNodesLost
        expr: |
          sum by (pool) (stoker_nodes{state="lost"} and on (instance) stoker_leader == 1)
          / sum by (pool) (stoker_nodes and on (instance) stoker_leader == 1) > 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than a tenth of the nodes of {{ $labels.pool }} are lost"
          runbook: docs/operate/alerts.md#stokernodeslost
      - alert: StokerResultsNotMoved
        expr: max by (node, reason) (stoker_results_not_moved) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} stays up for the only copy of a result: {{ $labels.reason }}"
          runbook: docs/operate/alerts.md#stokerresultsnotmoved
      - alert: StokerNodesSuspected
        expr: sum by (pool) (stoker_nodes{state="suspect"} and on (instance) stoker_leader == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Nodes of {{ $labels.pool }} are silent, and their jobs wait for them"
          runbook: docs/operate/alerts.md#stokernodessuspected
      - alert: StokerAgentsStalled
        expr: sum by (cause) (stoker_stalled_agents and on (instance) stoker_leader == 1) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Agents are stalled: {{ $labels.cause }}"
          runbook: docs/operate/alerts.md#stokeragentsstalled
      - alert: StokerWorkersStuck
        expr: sum(stoker_stuck_workers and on (instance) stoker_leader == 1) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Workers do not end, and keep their GPUs"
          runbook: docs/operate/alerts.md#stokerworkersstuck
      - alert: StokerStartsRefused
        expr: sum by (node) (increase(stoker_refused_starts_total[10m]) and on (instance) stoker_leader == 1) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} keeps refusing to start workers"
          runbook: docs/operate/alerts.md#stokerstartsrefused
      - alert: StokerNodeFailsJobs
        expr: sum(increase(stoker_failing_nodes_total[30m]) and on (instance) stoker_leader == 1) > 0
        labels: {severity: warning}
        annotations:
          summary: A node keeps failing work that runs on other nodes
          runbook: docs/operate/alerts.md#stokernodefailsjobs
      - alert: StokerAgentDisconnected
        expr: stoker_agent_registered == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The agent at {{ $labels.instance }} has no controller"
          runbook: docs/operate/alerts.md#stokeragentdisconnected
      - alert: StokerCertificateExpiresSoon
        expr: stoker_agent_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within 14 days"
          runbook: docs/operate/alerts.md#stokercertificateexpiressoon
      - alert: StokerCredentialExpiresSoon
        expr: stoker_expiry_timestamp_seconds - time() < 7 * 86400 or stoker_expiry_timestamp_seconds{kind="authority"} - time() < 180 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A credential of kind {{ $labels.kind }} expires soon at {{ $labels.instance }}"
          runbook: docs/operate/alerts.md#stokercredentialexpiressoon
      - alert: StokerAbsentNodeCertificateExpiresSoon
        expr: max by (node) (stoker_absent_node_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of the lost or suspended node {{ $labels.node }} expires within 14 days"
          runbook: docs/operate/alerts.md#stokerabsentnodecertificateexpiressoon
      - alert: StokerGatewayCertificateExpiresSoon
        expr: stoker_gateway_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The gateway's certificate at {{ $labels.instance }} expires within 14 days"
          runbook: docs/operate/alerts.md#stokergatewaycertificateexpiressoon
      - alert: StokerClockStepped
        expr: increase(stoker_clock_steps_total[15m]) > 0 or increase(stoker_agent_clock_steps_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The wall clock of {{ $labels.instance }} has stepped"
          runbook: docs/operate/alerts.md#stokerclockstepped
      - alert: StokerDiskAlmostFull
        expr: stoker_disk_free_ratio < 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of a {{ $labels.kind }} has less than 5 % free, says {{ $labels.instance }}"
          runbook: docs/operate/alerts.md#stokerdiskalmostfull
      - alert: StokerResultsDeletedEarly
        expr: time() - stoker_early_deletion_timestamp_seconds{kind="results"} < 3600
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} has deleted logs, outputs or checkpoints before their time"
          runbook: docs/operate/alerts.md#stokerresultsdeletedearly
      - alert: StokerCachesDeletedEarly
        expr: time() - stoker_early_deletion_timestamp_seconds{kind!="results"} < 3600
        labels: {severity: info}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} has deleted unused {{ $labels.kind }} files before their time"
          runbook: docs/operate/alerts.md#stokercachesdeletedearly
      - alert: StokerPoolCannotResize
        expr: stoker_pool_consecutive_failures >= 3 and on (instance) stoker_leader == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The pool {{ $labels.pool }} fails to {{ $labels.action }} nodes"
          runbook: docs/operate/alerts.md#stokerpoolcannotresize
  - name: stoker-gpus-alerts
    rules:
      - alert: StokerGpusQuarantined
        expr: sum by (reason) (stoker_quarantined_gpus and on (instance) stoker_leader == 1) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} GPUs are quarantined: {{ $labels.reason }}"
          runbook: docs/operate/alerts.md#stokergpusquarantined
      - alert: StokerGpusNotReady
        expr: sum(stoker_gpus{state="not_ready"} and on (instance) stoker_leader == 1) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "CUDA cannot start on {{ $value }} GPUs"
          runbook: docs/operate/alerts.md#stokergpusnotready
      - alert: StokerGpuMemoryDegrading
        expr: delta(stoker_gpu_remapped_rows[1h]) > 0 or increase(DCGM_FI_DEV_ECC_SBE_VOL_TOTAL[1h]) > 1000
        labels: {severity: warning}
        annotations:
          summary: "The memory of GPU {{ $labels.gpu }} of {{ $labels.hostname }} degrades"
          runbook: docs/operate/alerts.md#stokergpumemorydegrading
      - alert: StokerGpuThrottled
        expr: avg_over_time(stoker_gpu_throttled[5m]) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "GPU {{ $labels.gpu }} of {{ $labels.hostname }} is slowed by heat or power"
          runbook: docs/operate/alerts.md#stokergputhrottled
      - alert: StokerNvlinkDegraded
        expr: increase(stoker_gpu_nvlink_errors[15m]) > 100 or stoker_gpu_nvlinks_up < max_over_time(stoker_gpu_nvlinks_up[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "NVLink of GPU {{ $labels.gpu }} of {{ $labels.hostname }} has errors or lost a link"
          runbook: docs/operate/alerts.md#stokernvlinkdegraded
  - name: stoker-work-alerts
    rules:
      - alert: StokerQueueStarved
        expr: |
          stoker_oldest_pending_job_age_seconds > 6 * 3600 and stoker_scheduler_queue_depth > 0
          unless on (instance, queue) increase(stoker_jobs_started_total[6h]) > 0
          and on (instance) stoker_leader == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} has started no job for 6 hours"
          runbook: docs/operate/alerts.md#stokerqueuestarved
      - alert: StokerJobsFailing
        expr: |
          sum by (queue) (increase(stoker_jobs_finished_total{outcome="failed"}[30m]) and on (instance) stoker_leader == 1) > 10
          > sum by (queue) (increase(stoker_jobs_finished_total[30m]) and on (instance) stoker_leader == 1) / 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Most jobs of {{ $labels.queue }} fail"
          runbook: docs/operate/alerts.md#stokerjobsfailing
      - alert: StokerDeadlinesAtRisk
        expr: |
          (increase(stoker_job_deadlines_at_risk_total[15m]) > 0
            # A counter appears with its first event.
            or (stoker_job_deadlines_at_risk_total > 0 unless stoker_job_deadlines_at_risk_total offset 15m))
          and on (instance) stoker_leader == 1
        labels: {severity: warning}
        annotations:
          summary: "A promised deadline in {{ $labels.queue }} cannot be kept"
          runbook: docs/operate/alerts.md#stokerdeadlinesatrisk
      - alert: StokerServiceBelowDesired
        expr: stoker_service_ready_replicas < stoker_service_desired_replicas and on (instance) stoker_leader == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The service {{ $labels.service }} lacks replicas"
          runbook: docs/operate/alerts.md#stokerservicebelowdesired
      - alert: StokerGatewayDisconnected
        expr: stoker_gateway_connected == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The gateway at {{ $labels.instance }} routes by an old table"
          runbook: docs/operate/alerts.md#stokergatewaydisconnected
