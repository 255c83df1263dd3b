pools: {cloud: {min: 1, max: 2, gpus: 8, type: H100, boot: 90s, bootFailures: 0}}
queues:
  b:
    place: spread
  b/c:
    weight: 2
#> 358 workflow pipeline workload: {executor: compute, duration_ms: 286000}; queue: b/c
#> 541 restrict b 1500 u1,u2,u3 500 0 2
#> 1645 submit j19 workload: {executor: compute, duration_ms: 1000000}; queue: b/c
