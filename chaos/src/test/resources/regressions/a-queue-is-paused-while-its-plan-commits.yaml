cluster: {nodes: 2, gpus: 4, racks: 2}
commitDelay: 40ms
queues:
  b:
    weight: 2
#> 124 submit j0 workload: {executor: compute, duration_ms: 500000}; queue: b
#> 124 pause b 900
