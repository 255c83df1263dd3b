#!/bin/bash
# Compares `search` with the full grid on 27 tiny trainings, four at a time: the steps that ran, and the choice.
# usage: bench/search.sh [SEED...]     the default is 1 to 10; python3 needs NumPy
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
stoker=${STOKER_LAUNCHER:-$PWD/stoker} train=$PWD/bench/search/train.py
(($#)) || set -- {1..10}
folder=$(mktemp -d "${TMPDIR:-/tmp}/stoker-search.XXXXXX")
read -r http raft agents < <(python3 -c '
import socket
print(*[one.getsockname()[1] for one in [socket.create_server(("127.0.0.1", 0)) for _ in range(3)]])')
export STOKER_SERVER=http://127.0.0.1:$http
"$stoker" version --client >/dev/null # builds when needed
cd "$folder"
"$stoker" up --insecure-loopback --gpus 4 --gateway off --data-dir data --http "127.0.0.1:$http" \
  --raft "127.0.0.1:$raft" --agents "127.0.0.1:$agents" >up.log 2>&1 &
trap 'kill $!; wait; rm -rf "$folder"' EXIT
curl -fs --retry 60 --retry-all-errors --retry-delay 1 "$STOKER_SERVER/readyz" >/dev/null

# Runs a sweep, and leaves its tasks in NAME.json and a byte for each step in NAME/: sweep NAME PAUSE KEYS_OF_SEARCH
sweep() {
  local job
  rm -rf "$1" && mkdir "$1"
  job=$(curl -fsS "$STOKER_SERVER/api/v1/jobs" -H 'Content-Type: application/yaml' --data-binary "
gpus: 1
cpus: 0.1
matrix: {LR: [0.01, 0.1, 1], WIDTH: [8, 24, 72], BATCH: [8, 32, 128]}
search: {metric: val_loss, goal: min, $3}
env: {SEED: $seed, PAUSE: $2, COUNTS: '$folder/$1', OMP_NUM_THREADS: 1}
run: ['$(command -v python3)', '$train']" | jq -r .metadata.id)
  until [[ $(curl -fsS "$STOKER_SERVER/api/v1/jobs/$job" | jq -r .status.state) =~ COMPLETED|FAILED ]]; do sleep 1; done
  curl -fsS "$STOKER_SERVER/api/v1/jobs/$job/tasks?limit=27" >"$1.json"
}

# Prints a sweep's share of the grid's steps, and its choice's place in the grid.
outcome() {
  jq -j --slurpfile grid grid.json --argjson share "$((1000 * $(cat "$1"/* | wc -c) / $(cat grid/* | wc -c)))" '
    (.items[] | select(.best).values) as $chosen | $grid[0].items | sort_by(.metrics.val_loss // infinite)
    | "\t\($share / 10) %\t\(map(.values == $chosen) | index(true) + 1)"' "$1.json"
}

printf 'seed\tsteps\tplace\n'
for seed; do
  sweep grid 0 "stop: none"
  sweep search 0.04 "seed: $seed"
  echo "$seed$(outcome search)"
done
