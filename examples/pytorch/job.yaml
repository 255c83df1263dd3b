# Data-parallel training with PyTorch that continues while workers fail, join and leave:
#   stoker submit job.yaml --workdir .
#   stoker update JOB --workers 8
name: ddp-pytorch
kind: training
workers: 4
gpus: 1
elastic: {min: 2, max: 8}
retries: {scope: worker}
launcher: ranks
run: [/usr/bin/python3, train.py]             # the Python that has PyTorch (Debian: python3-torch)
env: {STEPS: "6000", STEP_MILLIS: "10"}       # 10 ms stand for a larger model
checkpoint: {signal: none, grace: 30s}        # it looks for notices between steps
