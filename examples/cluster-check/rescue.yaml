# One rank is killed, and later one raises an error. The other keeps the state each time.
name: check-rescue
workers: 2
gpus: 1
launcher: ranks
retries: {scope: worker}
time: {limit: 5m}
upload: .
run: [python3, -m, stoker.warm, rescue.py]
