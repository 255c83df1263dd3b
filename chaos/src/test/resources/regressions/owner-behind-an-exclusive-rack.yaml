cluster: {nodes: 2, gpus: 4, racks: 1}
queues:
  team: {weight: 1}
#> 1 set QUEUE team 9000 owns=node-00000
#> 10 submit rack workload: {executor: compute, duration_ms: 3000000}; gpus: 1; topology: {exclusive: rack}
#> 20 submit protected workload: {executor: compute, duration_ms: 600000}; gpus: 1; topology: {exclusive: rack}; preemption: {preemptible: false}
#> 60 submit owner workload: {executor: compute, duration_ms: 600000}; queue: team; gpus: 4
