# Two weeks of jobs as Slurm's sacct prints them (a small made-up dump). What would backfilling have changed?
#   ./stoker compare examples/experiments/slurm.yaml --vary backfill=none,easy,conservative --seeds 1..1
# Your own: docs/simulate/experiments-and-traces.md
cluster: {nodes: 8, gpus: 8}
workload: {trace: ../traces/slurm.txt, estimate: limit}
order: fifo
place: best-fit
backfill: easy
seed: 1
