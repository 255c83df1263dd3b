# The cluster on which Slurm recorded ../traces/small-site.txt. docs/simulate/plan.md uses it.
cluster: {nodes: 2, gpus: 4, type: virtual, cpus: 8, memory: 16}
workload: {trace: ../traces/small-site.txt, estimate: limit}
queues: {batch: {nodeSelector: virtual}}   # the partition
order: fifo
backfill: conservative
startup: 1s
prices: {virtual: 2}
