# A worker joins a peer that has listed the node's GPUs before.
name: check-late-worker
workers: 1
gpus: 1
elastic: {min: 1, max: 2}
topology: {required: node}
retries: 0
time: {limit: 5m}
upload: .
run: [python3, late_worker.py]
