#!/bin/sh
# A node test with all_reduce_perf of nccl-tests. usage: nccl-tests.sh [LARGEST_MESSAGE]
# Pairs need a build with MPI=1, Open MPI, and ssh between the nodes for the agent's user.
set -eu
gpus=$(echo "$STOKER_GPU_UUIDS" | awk -F, '{ print NF }')
program=$(command -v all_reduce_perf) || {
  echo "all_reduce_perf is not in the agent's PATH"
  exit 1
}

# Small messages measure latency, and would hide a slow link in the average.
set -- "$program" -b 256M -e "${1:-2G}" -f 2 -g "$gpus"
if [ -z "$STOKER_PEER" ]; then
  exec "$@"
fi

# Rank 0 starts both sides. The other node stays drained until it has finished.
if [ "$STOKER_RANK" = 0 ]; then
  exec mpirun --allow-run-as-root --bind-to none -np 2 -H "$MASTER_ADDR,$STOKER_PEER_ADDRESS" "$@"
fi
