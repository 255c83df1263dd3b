#!/bin/bash
# llama-server from conda-forge behind the gateway, with TLS and tokens, called by OpenAI's client with its retries off.
# STOKER_SERVING_ENV names an environment to use instead of installing one; STOKER_LAUNCHER another launcher.
# piece: all 360s shared
# needs: jq jq
# needs: curl curl
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
programs=$PWD/tests/system/serving
stoker=${STOKER_LAUNCHER:-$PWD/stoker}
conda=${STOKER_SERVING_ENV:-$STOKER_CACHE/serving-env}
require jq curl
[[ -v STOKER_SERVING_ENV ]] || conda_environment "$conda" 'llama.cpp=*=cpu*' python=3.12 gguf openai
isolate "$@"
SECONDS=0

work=$(mktemp -d)
bare_path=$PATH
# shellcheck source=tests/system/fixture/cluster.sh
. tests/system/fixture/cluster.sh
new_cluster serving
environment+=(${JAVA_HOME:+"JAVA_HOME=$JAVA_HOME"})

# Replicas outlive their agents on purpose. Each notes its process id.
end_replicas() {
  local file
  for file in "$work"/replica-*.pid; do
    if grep -qsF "$work" "/proc/$(cat "$file" 2>/dev/null)/cmdline"; then kill -KILL "$(cat "$file")" || true; fi
  done
}
clean_up() {
  touch "$work/stop"
  kill "${pids[@]}" 2>/dev/null || true
  end_replicas
  wait
  rm -rf "$work"
}
on_exit clean_up

cp "${STOKER_TRACES:-}/tiny-model/tiny.gguf" "$work" 2>/dev/null || "$conda/bin/python" examples/roles/tiny_model.py "$work/tiny.gguf"

next_port && gateway=127.0.0.1:$port
controller_flags=(--gateway "$gateway")
gpus=2 start_cluster
OPENAI_API_KEY=$(cli token create caller 2>/dev/null | grep -o "stoker_[[:alnum:]_-]*" | sed -n 1p)
export OPENAI_API_KEY OPENAI_BASE_URL=https://$gateway/v1 SSL_CERT_FILE=$cluster/controller/ca/ca.pem

step() { echo "-- $1 (at $SECONDS s)"; }
call() { "$conda/bin/python" "$programs/caller.py" "$@"; }

# serve REPLICAS "BALANCE[, KEY_OF_ROUTE: VALUE]..." [VERSION]
serve() {
  cat >"$work/chat.yaml" <<YAML
kind: Service
name: chat
gpus: 0.5
env: {OMP_NUM_THREADS: "1", MKL_NUM_THREADS: "1", VERSION: "${3:-1}"}
run: >-
  echo \$\$ >$work/replica-\$STOKER_JOB_ID.pid;
  exec $conda/bin/llama-server -m $work/tiny.gguf -a tiny --host 127.0.0.1 --port \$PORT --offline
  -t 1 --poll 0 --threads-http 8 -c ${context:-8192} -np 2 --cache-ram 0 --metrics
${rollout:+rollout: $rollout}
replicas: $1
readiness: {http: /health}
route: {balance: $2, models: [tiny]}
YAML
  cli submit "$work/chat.yaml" --workdir "$work" --wait >"$cluster/submit.out" 2>&1 || fail "the service: $(cli service show chat)"
}

api() { curl -fsS --cacert "$SSL_CERT_FILE" -H "Authorization: Bearer $OPENAI_API_KEY" "https://127.0.0.1:$http/$1"; }
endpoints() { cli service endpoints chat -o json | jq -r ".items[].$1"; }
processes_are() {
  local file count=0
  for file in "$work"/replica-*.pid; do
    if grep -qsF "$work" "/proc/$(cat "$file")/cmdline"; then count=$((count + 1)); fi
  done
  ((count == $1))
}

start_gateway() {
  local token
  token=$(cli token create gateway --role gateway 2>/dev/null | grep -o "stoker_[[:alnum:]_-]*" | sed -n 1p)
  next_port && OPENAI_BASE_URL=https://127.0.0.1:$port/v1
  : >"$cluster/gateway.out"
  "${environment[@]}" "STOKER_TOKEN=$token" "$stoker" gateway --gateway "127.0.0.1:$port" >"$cluster/gateway.out" 2>&1 &
  pids[gateway]=$!
  await "the gateway" grep -q 'gateway is up' "$cluster/gateway.out"
}

streams_ended() { (($(wc -l <"$work/ended") >= $1)); }
start_load() {
  rm -f "$work/stop"
  : >"$work/ended"
  call load "$work" >"$cluster/load.out" 2>&1 &
  pids[load]=$!
  await "the first stream" streams_ended 1
}
stop_load() {
  touch "$work/stop"
  wait "${pids[load]}" || fail "the load"
  unset "pids[load]"
  tail -n 1 "$cluster/load.out" | grep -E "$1" || fail "expected $1"
}

step "streams, models and errors"
serve 2 round-robin
call basics || fail "basics"

# shellcheck source=tests/system/serving/changes.sh
. tests/system/serving/changes.sh
# shellcheck source=tests/system/serving/sharing.sh
. tests/system/serving/sharing.sh

cli service delete chat >/dev/null
await "the end of the replicas" processes_are 0
stop gateway
for name in "${!pids[@]}"; do stop "$name"; done

step "node pools"
bash "$programs/pool.sh"
echo "all passed after $SECONDS s"
