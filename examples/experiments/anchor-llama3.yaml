# Llama 3 405B as published: one gang on 16,384 GPUs, 419 unexpected interruptions in 54 days, over 90 % effective time.
# A checkpoint every 465 s stops it for 10 s (250e9 bytes a GPU at 25e9 a second), and going on takes 10 minutes.
# goodputRatio must be 0.908, restarts about 419: see docs/simulate/model-and-accuracy.md.
cluster: {nodes: 2110, gpus: 8, type: H100}
workload: {generate: poisson, jobs: 1, jobsPerMinute: 1000, meanDuration: 30000d, workers: 2048, gpus: 8}
failures: {profile: llama3, soft: 0, slow: 0, maintenance: 0, lemons: off, refaults: off, racks: off, lease: 0s}
checkpoint: 465s
saving: {size: 250, tier: peer, bandwidth: 25, background: false}
restart: 10m
horizon: 54d
order: fifo
backfill: none
health: off
seed: 1
