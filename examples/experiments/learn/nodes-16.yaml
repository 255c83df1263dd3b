# A busy cluster of 16 nodes, whose largest jobs take half of it. The built-in weights of the order `learned` come from:
#   ./stoker learn examples/experiments/learn/nodes-{8,16,36,72}.yaml --out built-in.weights
cluster: {nodes: 16, gpus: 8}
workload:
  generate: poisson
  jobs: 6000
  load: 1.15
  meanDuration: 80m
  sigma: 1.4
  sizes: [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 4, 4, 4, 4, 4, 8, 8, 8, 8, 8, 8, 8, 2x8, 2x8, 4x8, 8x8]
order: learned
backfill: easy
seed: 1
