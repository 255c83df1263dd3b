#!/bin/bash
# Seconds from a node's death until its worker runs on another node, with default timeouts: by default, after
# `stoker policy set lostAfter=0`, and with `retries.scope: worker`. Agent and worker are killed together.
# usage: bench/dead-node.sh [default|lostAfter=0|worker]...        prints one JSON line for each
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
stoker=${STOKER:-./stoker}
(($#)) || set -- default lostAfter=0 worker

await() {
  local end=$((SECONDS + 240))
  until "$@"; do
    ((SECONDS < end)) || { echo "dead-node: timed out: $*" >&2; tail -n 5 "$folder"/*.log >&2; exit 1; }
    sleep 0.5
  done
}
has_lines() { (($(grep -c "$2" "$folder/$3") >= $1)); }

measure() (
  folder=$(mktemp -d) scope=gang
  declare -A agents
  # A loopback address of its own leaves the usual ports free.
  host=127.$((1 + RANDOM % 250)).$((RANDOM % 250)).1
  export STOKER_SERVER=http://$host:18000
  touch "$folder/starts" "$folder/controller.log"
  trap 'rm "$folder/starts"; kill $(jobs -pr); wait; rm -rf "$folder"' EXIT
  "$stoker" controller --data-dir "$folder/controller" --insecure-loopback \
    --http "$host:18000" --raft "$host:18001" --agents "$host:18002" >"$folder/controller.log" 2>&1 &
  for node in n1 n2 n3; do
    "$stoker" agent --name "$node" --gpus 1 --data-dir "$folder/$node" --agents "$host:18002" >"$folder/$node.log" 2>&1 &
    agents[$node]=$!
  done
  await has_lines 3 'registered as' controller.log
  await has_lines 1 'is up' controller.log
  case $1 in
    default) ;;
    lostAfter=0) "$stoker" policy set lostAfter=0 >/dev/null ;;
    worker) scope=worker ;;
    *) echo "dead-node: expected default, lostAfter=0 or worker; found $1" >&2; exit 2 ;;
  esac
  "$stoker" submit - >/dev/null <<YAML
workers: 2
gpus: 1
retries: {scope: $scope}
run: echo \$STOKER_NODE \$\$ \$(date +%s%3N) >>$folder/starts; while [ -e $folder/starts ]; do sleep 0.5; done
YAML
  await has_lines 2 . starts
  sleep 10 # A new agent assumes for one lease that it has extended all others.
  read -r node worker _ <"$folder/starts"
  disown "${agents[$node]}"
  died_at=$(date +%s%3N)
  kill -KILL "${agents[$node]}" "$worker"
  await has_lines 3 . starts
  awk -v kind="$1" -v since="$died_at" \
    'NR == 3 { printf "{\"case\":\"%s\",\"secondsUntilRunning\":%.1f}\n", kind, ($3 - since) / 1000 }' "$folder/starts"
)

for kind in "$@"; do measure "$kind"; done
