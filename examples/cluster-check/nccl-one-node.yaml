# NCCL between two workers of one node.
name: check-nccl-one-node
workers: 2
gpus: 1
topology: {required: node}
launcher: ranks
retries: 0
env: {NCCL_DEBUG: INFO}
time: {limit: 5m}
upload: .
run: [python3, all_reduce.py]
