#!/bin/bash
# Times the sealing of a result beside sha256sum, and its copy to another node beside rsync over loopback.
# usage: bench/results.sh [FILES:KIB...]     each is one result; the default is 2 GiB three times, and many small files
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
stoker=${STOKER_LAUNCHER:-$PWD/stoker}
(($#)) || set -- 1:2097152 1:2097152 1:2097152 10000:1 10000:1 100000:1
folder=$(mktemp -d "${TMPDIR:-/tmp}/stoker-results.XXXXXX")
pids=()
trap 'kill "${pids[@]}"; wait; rm -rf "$folder"' EXIT
read -r http raft agents rsyncd < <(python3 -c '
import socket
print(*[one.getsockname()[1] for one in [socket.create_server(("127.0.0.1", 0)) for _ in range(4)]])')
export STOKER_SERVER=http://127.0.0.1:$http
"$stoker" version --client >/dev/null # builds when needed
cd "$folder"
printf 'use chroot = no\nuid = %s\n[a]\npath = %s\n' "$UID" "$folder/a/agent/outputs" >rsyncd.conf
rsync --daemon --no-detach --config rsyncd.conf --address 127.0.0.1 --port "$rsyncd" </dev/null &
pids+=($!)
"$stoker" controller --http "127.0.0.1:$http" --raft "127.0.0.1:$raft" --agents "127.0.0.1:$agents" \
  --data-dir head --gateway off --insecure-loopback >head.log 2>&1 &
pids+=($!)
for node in a b; do
  STOKER_JAVA_OPTS=-Xlog:gc:file=$node.gc "$stoker" agent --agents "127.0.0.1:$agents" --name $node --data-dir $node \
    --node-labels n=$node --gpus 0 >$node.log 2>&1 &
  pids+=($!)
done
curl -fs --retry 60 --retry-all-errors --retry-delay 1 "$STOKER_SERVER/readyz" >/dev/null

# Submits a job for a node, and prints its number: submit NODE KEYS
submit() {
  curl -fsS "$STOKER_SERVER/api/v1/jobs" -H 'Content-Type: application/yaml' \
    --data-binary "{retries: 0, nodeSelector: {n: $1}, $2}" | jq -r .metadata.id
}
# Waits until a job's JSON has a text.
await() {
  until [[ $(curl -fsS "$STOKER_SERVER/api/v1/jobs/$1" | tee job.json) =~ $2 ]]; do
    if grep -q '"state":"FAILED"' job.json; then cat job.json >&2 && exit 1; fi
    sleep 0.05
  done
}
timed() {
  local begun
  begun=$(date +%s%N)
  "${@:2}" >/dev/null
  printf '  %-22s %6d ms\n' "$1" $((($(date +%s%N) - begun) / 1000000))
}
reads() { await "$(submit b "dependencies: 'afterok:$job', run: 'true'")" '"state":"COMPLETED"'; }
checksums() { find "a/agent/outputs/$job" -type f -exec sha256sum {} +; }

for size; do
  echo "${size%:*} files of ${size#*:} KiB, load $(cut -d' ' -f1 /proc/loadavg)"
  job=$(submit a "run: 'cd \$STOKER_OUTPUT_DIR; head -c $((${size%:*} * ${size#*:}))K /dev/urandom | split -a 5 -b ${size#*:}K'")
  await "$job" '"state":"COMPLETED"'
  timed "from its end to sealed" await "$job" '"state":"sealed"'
  timed sha256sum checksums
  sync -f .
  timed "a reader on b" reads
  timed "a second reader" reads
  sync -f .
  timed rsync rsync -a "rsync://127.0.0.1:$rsyncd/a/$job/" copy
  rm -rf copy b/agent/inputs/"$job".*
  "$stoker" delete-outputs "$job" 2>/dev/null
  for node in a b; do
    echo "  largest heap of $node so far: $({ grep -oP '(?<=->)\d+M' $node.gc || echo 0M; } | sort -n | tail -1)"
  done
done
