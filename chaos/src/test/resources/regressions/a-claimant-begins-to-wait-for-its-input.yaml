cluster: {nodes: 3, gpus: 4, racks: 2}
order: learned
backfill: none
preemption: order
#> 0 mig node-00000 2
#> 1 submit p0 workload: {executor: pods, duration_ms: 400000}; gpus: 1; time: {limit: 450s}
#> 1 results 325 3000
#> 2 submit growing workload: {executor: compute, duration_ms: 1500000}; topology: {exclusive: node}
#> 281 workflow flow workload: {executor: compute, duration_ms: 200000}; gpus: 1; time: {limit: 220s}
#> 310 submit writer2 workload: {executor: compute, duration_ms: 70000}; gpus: 1
#> 423 submit j4 workload: {executor: compute, duration_ms: 240000}; workers: 2; gpus: 2
#> 509 submit reader workload: {executor: compute, duration_ms: 70000}; gpus: 1; dependencies: "afterok:@writer2"
#> 568 break node-00002 NODE_SILENT 300
#> 570 submit j5 workload: {executor: compute, duration_ms: 45000}; gpus: 2; time: {expected: 45s}
