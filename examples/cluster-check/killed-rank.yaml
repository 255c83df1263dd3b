# One rank dies while the other waits in a collective. The second attempt completes.
name: check-killed-rank
workers: 2
gpus: 1
launcher: ranks
retries: 1
time: {limit: 5m}
upload: .
run: [python3, all_reduce.py, --kill]
