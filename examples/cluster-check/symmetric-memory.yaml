# PyTorch's symmetric memory between two workers of one node.
name: check-symmetric-memory
workers: 2
gpus: 1
topology: {required: node}
launcher: ranks
retries: 0
time: {limit: 5m}
upload: .
run: [python3, symmetric_memory.py]
