# About 100,000 GPUs at Meta in one synchronous gang, as published: a failure every 18 minutes, 44 % effective time. A
# checkpoint every 235 s stops it for 30 s, and going on takes 10 minutes. Only the time between failures counts, so 100
# nodes that fail 125 times as often stand for 12,500. goodputRatio must be 0.449: see docs/simulate/model-and-accuracy.md.
cluster: {nodes: 110, gpus: 8, type: H100}
workload: {generate: poisson, jobs: 1, jobsPerMinute: 1000, meanDuration: 30000d, workers: 100, gpus: 8}
failures:
  {profile: meta100k, rate: 800, soft: 0, slow: 0, maintenance: 0, lemons: off, refaults: off, racks: off, repair: 1m, lease: 0s}
checkpoint: 235s
saving: {size: 750, tier: peer, bandwidth: 25, background: false}
restart: 10m
horizon: 60d
order: fifo
backfill: none
health: off
seed: 1
