#!/bin/sh
# Enforces a node's lease and its workers' time limits while the agent is dead or frozen.
# The file `lease` has "OWNER END", then "WORKER END TERM KILL" for each worker with its own times,
# all in hundredths of a second since boot.
data=$1 me=$2.$3 pause=0.5 mark="STOKER_NOTIFY=$1/workers/" end='' limits='' rounds=0 copier=''
read -r boot </proc/sys/kernel/random/boot_id

# Sets `state` to that of the agent PID.STARTTIME; fails when it is gone.
lives() {
  read -r stat <"/proc/${1%.*}/stat" || return 1
  # shellcheck disable=SC2086 # The fields are meant to be split.
  set -- "${1#*.}" ${stat##*) }
  state=$2
  [ "${21}" = "$1" ] && [ "$state" != Z ]
}

# Prints the processes of workers whose directory names begin with $1, parents first:
# a script whose child ended first would go on without its own signal.
processes() {
  grep -Fls "$mark$1" /proc/[0-9]*/environ | while read -r file; do
    read -r stat <"${file%environ}stat" || continue
    # shellcheck disable=SC2086 # The fields are meant to be split.
    set -- ${stat##*) }
    echo "${20} ${stat%% *}"
  done | sort -k1,1n -k2,2n | cut -d' ' -f2
}

# Succeeds when process $1 belongs to a worker that may outlive the lease.
spared() {
  for one in $spare; do grep -Fqs "$mark$one/" "/proc/$1/environ" && return; done
  return 1
}

kill_workers() {
  # First whole groups, shims included: none of them shall report an exit code.
  for pid in "$data/workers/${1%/}"*/pid "$data/workers/${1%/}"*/steps/*/pid; do
    [ -e "${pid%pid}exit" ] && continue
    read -r shim _ <"$pid" || continue
    grep -Fqs "$mark$1" "/proc/$shim/environ" && ! spared "$shim" && kill -KILL "-$shim" &&
      { echo "$boot $seconds" >"${pid%pid}ended" & }
  done
  # Then those that left their groups, and what these started meanwhile.
  for _ in 1 2 3; do
    for found in $(processes "$1"); do spared "$found" || kill -KILL "$found"; done
  done
}

# Records when checkpoint reports were there, so that a later line cannot date them after the lease.
# It runs in the background, because no worker's file may delay a kill.
copy_reports() {
  [ -n "$copier" ] && kill -0 "$copier" && return
  for file in "$data"/workers/*/notify; do
    # shellcheck disable=SC3013 # Every sh of Linux has -nt.
    if [ ! -s "$file" ] || [ -e "${file%notify}ended" ] || [ "$file.looked" -nt "$file" ]; then continue; fi
    touch "$file.looked" "$file.seen"
    new=$(head -c 67108864 "$file" | grep -ab '^ *checkpoint ' | tail -n 256 | cut -b -8192 | grep -aFvxf "$file.seen") &&
      printf '%s\n%s\n' "$new" "$(date +%s%3N)" >>"$file.seen"
  done &
  copier=$!
}
while sleep "$pause"; do
  if { read -r owner its_end && its_limits= && while read -r line; do
    its_limits="$its_limits $line"
  done; true; } <"$data/lease"; then
    if [ "$owner" = "$me" ]; then
      end=$its_end limits=$its_limits
    elif lives "$owner"; then
      exit 0
    fi
  elif [ -d "$data/workers" ]; then
    exit 0 # An agent without a guard has taken over.
  fi
  # A directory that was deleted or replaced leaves the last known times in force.
  [ -n "$end" ] || exit 0
  read -r seconds _ </proc/uptime
  up=${seconds%.*}${seconds#*.} pause=0.5 spare='' outlive='' due=''
  # shellcheck disable=SC2086 # The fields are meant to be split.
  set -- $end $limits
  # The agent is about to end them. Should it die first, half a second is too long.
  [ "$up" -ge "$1" ] && [ "$up" -lt "$(($1 + 100))" ] && pause=0.05
  # An agent that hangs looks alive, but its lease runs out.
  [ "$up" -ge "$(($1 - 200))" ] && copy_reports
  if lives "$me"; then
    [ "$state" = T ] || [ "$state" = t ] || continue
  elif [ $((rounds % 20)) = 0 ] && [ -z "$(processes '')" ]; then
    exit 0
  fi
  copy_reports
  rounds=$((rounds + 1))
  shift
  while [ $# -ge 4 ]; do
    dir=$data/workers/$1
    if [ -e "$dir/exit" ]; then
      :
    elif [ "$up" -ge "$3" ] && [ ! -e "$dir/timed-out" ] && true >"$dir/timed-out"; then
      # A second TERM could interrupt a save that the agent's TERM began.
      grep -qs '^TERM' "$dir/stage" || for found in $(processes "$1/"); do kill -TERM "$found"; done
    elif [ "$up" -ge "$4" ] && [ ! -s "$dir/timed-out" ]; then
      echo killed >"$dir/timed-out"
      due="$due $1"
    fi
    [ "$up" -lt "$2" ] && outlive="$outlive $1"
    shift 4
  done
  for worker in $due; do kill_workers "$worker/"; done
  spare=$outlive
  if [ "$up" -ge "$end" ]; then
    kill_workers ''
    [ -n "$spare" ] || exit 0
  fi
done
