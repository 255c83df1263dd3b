# Two workers on one node can open each other's GPUs, and no others.
name: check-isolation
workers: 2
gpus: 1
topology: {required: node}
retries: 0
time: {limit: 5m}
upload: .
run: [sh, isolation.sh]
