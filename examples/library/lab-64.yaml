# 64 simulated A100 GPUs that never fail by themselves.
cluster: {nodes: 8, gpus: 8, type: A100, racks: 2}
startup: 30s
