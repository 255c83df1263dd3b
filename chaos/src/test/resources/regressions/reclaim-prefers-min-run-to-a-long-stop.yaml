cluster: {nodes: 4, gpus: 8, racks: 2}
order: priority
preemption: priority
stop: 24h
queues:
  greedy: {quota: 8}
  team: {quota: 24, budget: 10, budgetWindow: 24h, budgetMode: soft}
reservations:
  - {name: paper, start: 150m, duration: 30m, nodes: [node-00000]}
backfill: none
lendUnassigned: false
#> 17 submit g1 workload: {executor: compute, duration_ms: 20000000}; queue: greedy; priority: 1000; gpus: 8; checkpoint: {grace: 24h}
#> 27 submit g3 workload: {executor: compute, duration_ms: 20000000}; queue: greedy; gpus: 8; array: 1-4; preemption: {minRun: 59m}
#> 1023 submit t1023 workload: {executor: compute, duration_ms: 600000}; queue: team; time: {limit: 11m}; workers: 12; gpus: 1
