# 100,000 simulated H100 GPUs that fail as those of Llama 3 did.
cluster: {nodes: 12500, gpus: 8, type: H100, racks: 1563, blocks: 49}
failures: llama3
startup: 30s
stop: 10s
