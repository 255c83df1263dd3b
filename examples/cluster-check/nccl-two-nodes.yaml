# NCCL over the network.
name: check-nccl-two-nodes
workers: 2
gpus: 1
onePerNode: true
launcher: ranks
retries: 0
env: {NCCL_DEBUG: INFO}
time: {limit: 5m}
upload: .
run: [python3, all_reduce.py]
