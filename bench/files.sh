#!/bin/bash
# Times an upload and `stoker cp` of one random file beside curl and a local nginx, and prints the controller's heap.
# usage: bench/files.sh [MIB] [ROUNDS]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mib=${1:-1024} rounds=${2:-3} stoker=${STOKER_LAUNCHER:-$PWD/stoker}
folder=$(mktemp -d "${TMPDIR:-/tmp}/stoker-files.XXXXXX")
pids=()
trap 'kill "${pids[@]}"; wait; rm -rf "$folder"' EXIT
read -r http raft agents web < <(python3 -c '
import socket
print(*[one.getsockname()[1] for one in [socket.create_server(("127.0.0.1", 0)) for _ in range(4)]])')
export STOKER_SERVER=http://127.0.0.1:$http
"$stoker" version --client >/dev/null # builds when needed
cd "$folder"
mkdir code www
cat >nginx.conf <<CONF
daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off; sendfile on; client_max_body_size 0; client_body_temp_path body;
  server { listen 127.0.0.1:$web; root www; dav_methods PUT; }
}
CONF
nginx -p "$folder" -c nginx.conf -e stderr &
pids+=($!)
STOKER_JAVA_OPTS=-Xlog:gc:file=gc.log "$stoker" controller --http "127.0.0.1:$http" --raft "127.0.0.1:$raft" \
  --agents "127.0.0.1:$agents" --data-dir head --gateway off --insecure-loopback >head.log 2>&1 &
pids+=($!)
"$stoker" agent --agents "127.0.0.1:$agents" --data-dir node --gpus 0 >node.log 2>&1 &
pids+=($!)
curl -fs --retry 60 --retry-all-errors --retry-delay 1 "$STOKER_SERVER/readyz" >/dev/null

timed() {
  local begun
  sync -f .
  begun=$(date +%s%N)
  "${@:2}" >out 2>err || { cat err >&2; exit 1; }
  printf '%-22s %6d ms  %s\n' "$1" $((($(date +%s%N) - begun) / 1000000)) "$(grep -o 'sent .*' err || true)"
}
# The largest heap that a collection has left so far.
heap() { echo "controller's heap $1: $(grep -oP '(?<=->)\d+M' gc.log | sort -n | tail -1)"; }
# The job waits, so that no node's fetch is timed with it.
upload() { "$stoker" submit --parsable --begin +1h --upload code -- true; }

"$stoker" run -- true 2>/dev/null </dev/null
heap before
for ((round = 1; round <= rounds; round++)); do
  echo "round $round, load $(cut -d' ' -f1 /proc/loadavg)"
  head -c "${mib}M" /dev/urandom >code/data
  timed "an empty command" "$stoker" status
  timed "curl PUT" curl -fs -T code/data "http://127.0.0.1:$web/data"
  timed "curl PUT and sync" sh -c "curl -fs -T code/data http://127.0.0.1:$web/synced && sync www/synced"
  timed "first upload" upload
  timed "unchanged upload" upload
  timed "until a job has it" "$stoker" submit --parsable --wait --upload code -- true
  job=$(cat out)
  timed "curl GET" curl -fs -o by-curl "http://127.0.0.1:$web/data"
  timed "stoker cp" "$stoker" cp "$job:data" by-cp
  cmp by-cp code/data
  rm by-curl by-cp www/*
done
heap after
