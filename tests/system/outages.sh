#!/bin/bash
# Real processes with lostAfter=0, as after an upgrade: jobs keep their processes through outages of the controller and the agents.
# OUTAGES (default 6) is their number, LONGEST (default 12) the seconds that the first one lasts.
# It runs alone, because a killed agent must be back within 5 s, and another suite can take most of two cores.
# piece: all 200s alone
# needs: jq jq
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require jq
isolate "$@"
stoker=${STOKER:-$PWD/stoker} bare_path=$PATH outages=${OUTAGES:-6} seconds=${LONGEST:-12}
unset STOKER_LEASE
work=$(mktemp -d)
# shellcheck source=tests/system/fixture/cluster.sh
. tests/system/fixture/cluster.sh

clean_up() {
  touch "$work/stop"
  end_daemons
  rm -rf "$work"
}
on_exit clean_up

# Each start of the job adds "PID NODE" to the file NAME; it ends once NAME.end or `stop` exists.
submit() {
  cat >"$work/$1.yaml" <<YAML
name: $1
gpus: ${2:-0}
run: echo \$\$ \$STOKER_NODE >>$work/$1; while [ -d $work ] && [ ! -e $work/stop ] && [ ! -e $work/$1.end ]; do sleep 0.2; done
${3:-}
YAML
  job=$(cli submit "$work/$1.yaml" --parsable)
  await "the start of job $1" job_is "$job" "RUNNING 1"
  await "the process of job $1" test -s "$work/$1"
}

first_pid() { cut -d' ' -f1 "$work/$1" | head -1; }
runs() { [[ $(cut -d' ' -f3 "/proc/$(first_pid "$1")/stat" 2>/dev/null) = [RSD] ]]; }
gone() { ! runs "$1"; }
starts() { [[ $(wc -l <"$work/$1") = "$2" ]]; }
crash() { kill -KILL "${pids[$1]}"; wait "${pids[$1]}" 2>/dev/null || true; }

# A node that reconnects logs it; only then is the next outage a separate one.
registrations() { grep -c 'registered as node' "$cluster/$1.out" || true; }
registered_since() { (($(registrations "$1") > $2)); }

outage() {
  local before1 before2 killed_at
  before1=$(registrations n1) before2=$(registrations n2)
  case $1 in
    0) crash controller; sleep "$2"; start_controller ;;
    1) kill -STOP "${pids[controller]}"; sleep "$2"; kill -CONT "${pids[controller]}" ;;
    2) stop n1; sleep "$2"; start_agent n1; before1=0 before2=-1 ;;
    3)
      killed_at=$(date +%s%3N) before1=-1 before2=0
      crash n2
      start_agent n2
      echo "the killed agent is back after $(($(date +%s%3N) - killed_at)) ms"
      ;;
    4) stop controller; stop n2; sleep "$2"; start_agent n2; start_controller; before2=0 ;;
    5) stop controller; stop n1; stop n2; sleep "$2"; start_controller; start_agent n1; start_agent n2; before1=0 before2=0 ;;
  esac
  await "agent n1" registered_since n1 "$before1"
  await "agent n2" registered_since n2 "$before2"
  await_both_nodes
  sleep 3
}

kinds=("controller killed" "controller frozen" "agent stopped" "agent killed and restarted"
  "controller and one agent stopped" "everything stopped")
new_cluster outages
start_controller
cli policy lostAfter=0 >/dev/null
start_agent n1
start_agent n2
await_both_nodes
if [[ ! -v STOKER && -f target/stoker/current/simulator.aot ]]; then
  grep -q '/agent\.aot$' "/proc/${pids[n2]}/maps" || fail "the agent of an optimized build runs without its start-up cache"
fi
submit first 1
submit second 1
for ((done = 0; done < outages; done++)); do
  outage $((done % 6)) "$seconds"
  for name in first second; do
    if gone $name || ! starts $name 1; then fail "job $name lost its process: ${kinds[done % 6]}"; fi
  done
  if ! job_is 1 "RUNNING 1" || ! job_is 2 "RUNNING 1"; then fail "a job was restarted: ${kinds[done % 6]}"; fi
  echo "ok: ${kinds[done % 6]} ($seconds s)"
  seconds=12
done

submit finishes 0 "time: {limit: 15s}" && finishes=$job
submit overruns 0 "time: {limit: 15s}" && overruns=$job
crash controller
touch "$work/finishes.end" "$work/second.end"
await "an exit without a controller" gone second
exited_at=$(date +%s)
sleep 5
await "the time limit without a controller" gone overruns
start_controller
await "the exit during the outage" job_is "$finishes" "COMPLETED 1"
await "the timeout during the outage" job_is "$overruns" "TIMED_OUT 1"
echo "ok: an exit and a time limit during an outage"

await "a free GPU" job_is 2 "COMPLETED 1"
cli job 2 -o json | jq -e --argjson by "$((exited_at + 3))" 'def seconds: .[:19] + "Z" | fromdate; .status |
  (.finishedAt | seconds) <= $by and .gpuSeconds.held <= $by - (.submittedAt | seconds)' >/dev/null ||
  fail "job 2 is charged for the outage after its exit"
echo "ok: the charge ends at the exit"

await_both_nodes
sleep 3
node=$(cut -d' ' -f2 "$work/first")
frozen_at=$(date +%s%3N)
kill -STOP "${pids[$node]}"
await "the job on the other node" starts first 2
gone first || fail "the job runs twice"
echo "ok: the job of a frozen node runs elsewhere after $(($(date +%s%3N) - frozen_at)) ms"

kill -CONT "${pids[$node]}"
sed -i 1d "$work/first"
node=$(cut -d' ' -f2 "$work/first")
await_both_nodes
stop "$node"
start_agent "$node" 2
await "the next attempt" starts first 2
gone first || fail "the worker outlived the change of its node's GPUs"
echo "ok: an agent that returns with other GPUs stops its workers first"
