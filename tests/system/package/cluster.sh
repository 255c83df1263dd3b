# shellcheck shell=bash disable=SC2154 # The suite sets work, stoker and bare_path.
# One cluster of real processes on loopback with TLS, run by the launcher in $stoker.

declare -A pids=() joins=()

fail() {
  echo "FAILED: $*" >&2
  [[ ! -v cluster ]] || tail -n 15 "$cluster"/*.out >&2
  exit 1
}

# Repeats a command until it succeeds: await WHAT COMMAND...
await() {
  local deadline=$((SECONDS + 120))
  until "${@:2}" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "timeout waiting for $1"
    sleep 0.3
  done
}

# Sets $port to a free one below the ranges of the other tests, of gangs and of outgoing connections.
next_port() {
  port=$((${port:-$((6100 + RANDOM % 1700))} + 1))
  while (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do port=$((port + 1)); done
}

new_cluster() {
  cluster=$work/$1
  mkdir -p "$cluster/.config/stoker"
  next_port && http=$port
  next_port && raft=$port
  next_port && agents=$port
  printf 'http: 127.0.0.1:%s\nraft: 127.0.0.1:%s\nagents: 127.0.0.1:%s\ntls: "on"\ndataDir: %s\n' \
    "$http" "$raft" "$agents" "$cluster/controller" >"$cluster/.config/stoker/config.yaml"
  environment=(env -i "HOME=$cluster" "PATH=$bare_path" LANG=C.UTF-8 ${STOKER_LEASE:+"STOKER_LEASE=$STOKER_LEASE"})
  controller_flags=()
}

cli() { "${environment[@]}" "$stoker" "$@"; }

# Succeeds when a command prints a text, whatever its exit code: prints TEXT COMMAND...
prints() {
  output=$("${@:2}" 2>&1) || true
  [[ $output = *"$1"* ]]
}

expect() { prints "$@" || fail "expected '$1' from '${*:2}', found: $output"; }

start_controller() {
  : >"$cluster/controller.out" # The shell of the process may empty the old log only after grep has read it.
  "${environment[@]}" "$stoker" controller "${controller_flags[@]}" >"$cluster/controller.out" 2>&1 &
  pids[controller]=$!
  await "the controller" grep -q 'Stoker is up' "$cluster/controller.out"
}

# Runs the printed join line, and the same line again at each restart: start_agent NAME [GPUS]
start_agent() {
  local words
  [[ -d $cluster/$1 ]] || joins[$1]=$(cli certs join --name "$1" --address "127.0.0.1:$agents" 2>/dev/null)
  read -r -a words <<<"${joins[$1]}"
  : >"$cluster/$1.out"
  "${environment[@]}" "$stoker" "${words[@]:1}" --gpus "${2:-1}" --data-dir "$cluster/$1" >"$cluster/$1.out" 2>&1 &
  pids[$1]=$!
  await "agent $1" grep -q "^node $1" "$cluster/$1.out"
}

stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}" || fail "$1 did not stop cleanly"
  unset "pids[$1]"
}

stop_cluster() {
  local name
  for name in n1 n2 controller; do
    if [[ -v pids[$name] ]]; then stop "$name"; fi
  done
}

await_both_nodes() { await "both nodes" both_nodes; }
both_nodes() { [[ $(cli nodes -o json | jq '[.items[] | select(.status.state | ascii_upcase == "UP")] | length') = 2 ]]; }

job_is() { [[ $(cli job "$1" -o json | jq -r '"\(.status.state) \(.status.attempt)"') = "$2" ]]; }
