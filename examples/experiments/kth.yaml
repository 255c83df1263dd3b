# Eleven months of KTH's IBM SP2, which ran EASY, with the waits that its jobs really had.
cluster: {nodes: 100, gpus: 1}
workload: {trace: kth, estimate: limit}
order: fifo
backfill: easy
