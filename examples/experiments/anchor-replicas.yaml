# The same at Meta with recovery by replicas, as published: 80 % effective time. Sixteen replicas, a node for each, as one
# elastic gang: a failure stops it for 3 minutes and costs no work; it goes on with fifteen and grows again when the
# sixteenth is back after 10 minutes. goodputRatio times gpuAllocatedRatio: see docs/simulate/model-and-accuracy.md.
cluster: {nodes: 16, gpus: 8, type: H100}
workload:
  {generate: poisson, jobs: 1, jobsPerMinute: 1000, meanDuration: 30000d, workers: 15, gpus: 8, elasticShare: 1, elasticPause: 1s}
elastic: true
failures:
  {profile: meta100k, rate: 5000, soft: 0, slow: 0, maintenance: 0, lemons: off, refaults: off, racks: off, repair: 10m, lease: 0s}
checkpoint: 1s
restart: 3m
horizon: 60d
seed: 1
