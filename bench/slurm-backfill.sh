#!/bin/bash
# Gives the same running and waiting jobs to Stoker and to a real slurmctld, and prints the CPU time of one backfill
# pass of each as JSON lines.
# usage: SLURM_PREFIX=FOLDER bench/slurm-backfill.sh [NODES] [QUEUED] [SEED]
#
# SLURM_PREFIX holds Slurm 22.05 built with --enable-front-end, so that one slurmd stands for all nodes. The script
# needs root, munged, ip and jq. Its daemons run in a network namespace that has only loopback.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
nodes=${1:-500} queued=${2:-1000} seed=${3:-1} depth=500
prefix=${SLURM_PREFIX:-} work='' daemons=()

fail() {
  echo "error: $*" >&2
  exit 1
}

[[ -x $prefix/sbin/slurmctld ]] || fail "SLURM_PREFIX: expected a folder with sbin/slurmctld, found '$prefix'"
[[ ${4:-} == isolated ]] || exec unshare --net --uts "$BASH" bench/slurm-backfill.sh "$nodes" "$queued" "$seed" isolated
[[ -z $(ip -o link show up) ]] || fail "expected a network namespace of its own"

cleanup() {
  for pid in "${daemons[@]}"; do
    kill "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  [[ -z $work ]] || rm -rf "$work"
}

# start NAME COMMAND...
start() {
  "${@:2}" >"$work/$1.log" 2>&1 </dev/null &
  daemons=("$!" "${daemons[@]}")
}

# await SECONDS WHAT COMMAND...
await() {
  local until=$((SECONDS + $1))
  until "${@:3}" 2>/dev/null; do
    ((SECONDS < until)) || fail "no $2 within $1 s: $(head -n 12 "$work"/*.log)"
    sleep 0.5
  done
}

configure() {
  local scheduler=(
    "bf_max_job_test=$depth" "bf_node_space_size=$((4 * depth))" # a reservation takes up to two entries
    bf_max_time=3600 bf_continue bf_yield_sleep=1000              # a pass is not cut short
    bf_interval=5
  )
  cat >"$SLURM_CONF" <<EOF
ClusterName=bench
SlurmctldHost=localhost
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser=root
ReturnToService=2
AuthInfo=socket=$work/munge.socket
StateSaveLocation=$work
SlurmdSpoolDir=$work
SlurmctldPidFile=$work/slurmctld.pid
SlurmdPidFile=$work/slurmd.pid
SlurmctldDebug=error
ProctrackType=proctrack/pgid
MessageTimeout=60
MaxJobCount=$((8 * nodes + queued + 1))
SchedulerType=sched/backfill
SchedulerParameters=$(IFS=,; echo "${scheduler[*]}")
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
GresTypes=gpu
FrontendName=localhost
NodeName=n[0-$((nodes - 1))] NodeAddr=127.0.0.1 Sockets=2 CoresPerSocket=64 RealMemory=1048576 Gres=gpu:8
PartitionName=all Nodes=ALL Default=YES
EOF
  echo 'Name=gpu Count=8' >"$work/gres.conf"
}

all_idle() { [[ $(sinfo --noheader --states=idle --format=%D) == "$nodes" ]]; }

# submit running|waiting: running jobs get the nodes that they have in Stoker, as allocations without processes.
submit() {
  local workers gpus cores memory priority minutes places options
  while IFS=, read -r workers gpus cores memory priority minutes places; do
    options=(--quiet "--nodes=$workers" "--ntasks=$workers" "--gres=gpu:$gpus" "--cpus-per-task=$cores"
      "--mem=${memory}M" "--priority=$priority" "--time=$minutes")
    if [[ $1 == running && -n $places ]]; then
      salloc "${options[@]}" --no-shell --immediate=10 "--nodelist=n${places// /,n}" </dev/null
    elif [[ $1 == waiting && -z $places ]]; then
      sbatch "${options[@]}" --output=/dev/null --wrap=true </dev/null
    fi
  done < <(tail -n +2 "$work/jobs.csv")
}

# backfill_stat LABEL: a number of the backfill section of sdiag.
backfill_stat() { sdiag | sed -n '/^Backfilling stats/,$p' | awk -F': *' -v label="$1" '$1 == "\t" label { print $2; exit }'; }

pass_ended() { (($(backfill_stat 'Total cycles') > $1)); }

backfill_cpu_nanos() {
  local name
  name=$(grep -lx bckfl /proc/"$controller"/task/*/comm)
  cut -d' ' -f1 "${name%comm}schedstat"
}

trap cleanup EXIT
trap 'exit 130' INT TERM
work=$(mktemp -d)
ip link set lo up
# Slurm resolves names with AI_ADDRCONFIG, for which 127.0.0.1 does not count as an address.
ip address add 127.0.0.2/8 dev lo
hostname localhost
"${STOKER:-./stoker}" bench realistic-backfill --set "nodes=$nodes" --set "queued=$queued" --set "seed=$seed" \
  --set "export=$work/jobs.csv" -o json | jq -c '{scheduler: "stoker"} + .rows[0]' | tee "$work/stoker.json"

export SLURM_CONF=$work/slurm.conf PATH=$prefix/bin:$prefix/sbin:$PATH
configure
(umask 077 && head -c 64 /dev/urandom >"$work/munge.key")
start munged munged --foreground --force "--key-file=$work/munge.key" "--socket=$work/munge.socket" \
  "--pid-file=$work/munged.pid" "--seed-file=$work/munged.seed"
await 10 'socket of munged' test -S "$work/munge.socket"
start slurmctld slurmctld -D
controller=${daemons[0]}
await 30 'answer of slurmctld' sh -c 'scontrol ping | grep -q UP'
start slurmd slurmd -D
await 30 'idle nodes' all_idle
# slurmd registers a second time, which would end the allocations made before it.
sleep 8

submit running
# No pass begins before the whole queue is there.
scontrol update PartitionName=all State=DOWN
submit waiting
passes=$(backfill_stat 'Total cycles')
before=$(backfill_cpu_nanos)
scontrol update PartitionName=all State=UP
await 3600 'backfill pass' pass_ended "$passes"
after=$(backfill_cpu_nanos)
passes=$(($(backfill_stat 'Total cycles') - passes))
((passes == 1)) || fail "expected one backfill pass, found $passes"

jq -c --arg version "$(slurmctld -V)" --argjson nanos $((after - before)) \
  --argjson running "$(squeue --noheader --states=running | wc -l)" \
  --argjson waiting "$(squeue --noheader --states=pending | wc -l)" \
  --argjson reserved "$(squeue --noheader --states=pending --format=%Y | grep -c '^n')" \
  --argjson tested "$(backfill_stat 'Last depth cycle (try sched)')" '
  if [.running, .waiting] != [$running, $waiting] then error("Slurm has \($running) running and \($waiting) waiting jobs") else . end |
  ($nanos / 1e6) as $millis |
  {scheduler: $version, running, waiting, tested: $tested, reserved: $reserved, passCpuMillis: ($millis | round),
   cpuMillisPerReservation: ($millis / $reserved * 100 | round / 100), passToStoker: ($millis / .passCpuMillis | round),
   reservationToStoker: ($millis / $reserved / .cpuMillisPerReservation | round)}' "$work/stoker.json"
