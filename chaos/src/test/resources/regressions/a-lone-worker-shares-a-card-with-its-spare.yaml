cluster: {nodes: 3, gpus: 4, racks: 2}
#> 0 mig node-00001 2
#> 118 submit j1 workload: {executor: compute, duration_ms: 45000}; gpus: {mig: 1g.20gb}; topology: {required: cluster, spares: 1}
