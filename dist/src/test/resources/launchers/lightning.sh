#!/bin/sh
# Saves when it is told that its time is nearly up, and asks for its next attempt itself, as Lightning and submitit do.
if [ "$SLURM_RESTART_COUNT" -gt 0 ]; then
  echo "goes on from step $(cat "$STOKER_CHECKPOINT_DIR/hpc_ckpt")"
  exit 0
fi
trap 'echo 41 > "$STOKER_CHECKPOINT_DIR/hpc_ckpt"; scontrol requeue "$SLURM_JOB_ID"' "$1"
while :; do sleep 0.05; done
