# Data-parallel training in plain Java that goes on while workers join and leave:
#   stoker submit job.yaml --workdir .
#   stoker update JOB --workers 8
name: ddp-java
kind: training
workers: 4
gpus: 1
elastic: {min: 2, max: 8}
launcher: ranks
run: [java, Train.java]
env: {STEPS: "6000", STEP_MILLIS: "5"}        # 5 ms stand for a larger model
checkpoint: {signal: none, grace: 30s}        # it looks for notices between steps
