cluster: {nodes: 4, gpus: 8, racks: 2}
backfill: none
preemption: priority
stop: 24h
queues:
  greedy: {quota: 8}
  team: {quota: 24, budget: 10, budgetWindow: 24h, budgetMode: soft}
reservations:
  - {name: paper, start: 150m, duration: 30m, nodes: [node-00000]}
#> 7 submit g0 workload: {executor: compute, duration_ms: 20000000}; queue: greedy; priority: 1000; gpus: 8; array: 1-4; checkpoint: {grace: 59m}
#> 12 submit g3 workload: {executor: compute, duration_ms: 20000000}; priority: 1000; topology: {exclusive: rack}
#> 57 submit g2 workload: {executor: compute, duration_ms: 20000000}; queue: greedy; gpus: 1; cpus: 120; time: {expected: 1s}; preemption: {minRun: 59m}; checkpoint: {grace: 59m}
#> 364 submit g6 workload: {executor: compute, duration_ms: 20000000}; queue: greedy; priority: 1000; gpus: 1; cpus: 120; time: {limit: 1m}; preemption: {preemptible: false}
#> 678 submit sweep3 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep4 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep5 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep6 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep7 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep8 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep9 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep10 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 678 submit sweep11 workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 708 submit sweep-colleague workload: {executor: compute, duration_ms: 300000}; gpus: 4; time: {limit: 6m}
#> 940 submit t940 workload: {executor: compute, duration_ms: 600000}; queue: team; priority: 0; workers: 12; gpus: 1
#> 3295 cancel g2
#> 4810 submit g4 workload: {executor: compute, duration_ms: 20000000}; queue: greedy; gpus: 0.51; array: 1-15; time: {limit: 1m}; checkpoint: {grace: 59m}
#> 6031 cancel g4
#> 6726 submit t6726 workload: {executor: compute, duration_ms: 600000}
