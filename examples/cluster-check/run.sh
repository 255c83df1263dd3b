#!/bin/bash
# Runs the checks of a new cluster one after the other, and prints a verdict for each.
# usage: run.sh [IMAGE]     with an image that has PyTorch and UCX, it checks containers too
cd "$(dirname "$0")" || exit 2
failed=0

# check NAME JOB_FILE [OPTION...]
check() {
  local job
  if job=$(stoker submit "${@:2}" --parsable --wait 2>/dev/null); then
    echo "ok      $1"
  elif [[ $job ]]; then
    echo "FAILED  $1: see \`stoker logs $job\`"
    failed=1
  else
    echo "FAILED  $1: $(stoker submit "${@:2}" --dry-run 2>&1 | tail -n 1)"
    failed=1
  fi
}

for name in isolation nccl-one-node nccl-two-nodes killed-rank rescue late-worker symmetric-memory; do
  check "$name" "$name.yaml"
done
if (($#)); then
  check "nccl-one-node in containers" nccl-one-node.yaml --image "$1"
  check "ucx in containers" ucx.yaml --image "$1"
fi
exit "$failed"
