#!/bin/bash
# Enforces a node's lease in every state of its agent, and time limits while the agent is inactive.
# usage: guard.sh DATA_DIRECTORY AGENT CGROUP_PARENT... <TABLE 2>PIPE
#
# GuardTable.java describes the table. A process is named PID.STARTTIME. The main loop uses only builtins and memory.
# Whatever can block runs in the background: the disk, other programs, and each process's files in /proc.
data=$1 agent=$2 parents=("${@:3}") prefix="STOKER_NOTIFY=$1/workers/"
exec 3<&0 4<>/proc/self/fd/2 2>/dev/null
shopt -s nullglob globstar
read -r boot </proc/sys/kernel/random/boot_id
declare -A sent tasks fates
scanned='' scans=0 scan_at=0 idle_check_at=0

pause() { read -r -t "$1" -u 4; }

# Runs a function in the background, unless its last run is still going.
background() {
  [[ ${tasks[$1]} ]] && kill -0 "${tasks[$1]}" && return
  "$1" &
  tasks[$1]=$!
}

lives() {
  read -r stat <"/proc/${1%.*}/stat" || return 1
  # shellcheck disable=SC2086 # The fields are meant to be split.
  set -- "${1#*.}" ${stat##*) }
  [[ ${21} = "$1" && $2 != Z ]]
}

# Prints the processes of workers whose directory names begin with $1, parents first:
# a script whose child ended first would go on without its own signal.
processes() {
  grep -Fls "$prefix$1" /proc/[0-9]*/environ | while read -r file; do
    read -r stat <"${file%environ}stat" || continue
    # shellcheck disable=SC2086 # The fields are meant to be split.
    set -- ${stat##*) }
    echo "${20} ${stat%% *}"
  done | sort -k1,1n -k2,2n | cut -d' ' -f2
}

# Sends signal $1 to the shim's process group, then to the rest of the worker's cgroups.
signal_worker() {
  local -A members
  lives "$shim" && kill "-$1" -- "-${shim%.*}"
  [[ $1 = KILL ]] || return
  for parent in "${parents[@]}"; do
    for file in "$parent/$name"/**/cgroup.procs; do
      while read -r pid; do ((pid > 1)) && members[$pid]=1; done <"$file"
    done
  done
  kill -KILL "${!members[@]}"
}

# A start that is blocked now must not run its program later. Its shim gives up if the file `pid` exists.
forbid_start() (
  set -C
  true >"$1/pid"
)

# Tells the next agent when and why the worker ended; $1 names the file for the reason.
record_kill() {
  [[ -e $dir/exit ]] && return
  [[ $shim = none ]] && forbid_start "$dir"
  echo killed >"$dir/$1"
  [[ -e $dir/ended ]] || echo "$boot $seconds" >"$dir/ended"
}

term_at_time_limit() {
  [[ ! -e $dir/exit && ! -e $dir/timed-out ]] && true >"$dir/timed-out" || return
  # A second TERM could interrupt a save that the agent's TERM began.
  grep -qs '^TERM' "$dir/stage" || for pid in $(processes "$mark/"); do kill -TERM "$pid"; done
}

kill_if_due() {
  while IFS= read -r -d '' variable; do
    [[ $variable = "$prefix"* ]] || continue
    variable=${variable#"$prefix"}
    [[ ${fates[${variable%%/*}]:-$unlisted} = kill ]] && kill -KILL -- "-$1" "$1"
    return
  done <"/proc/$1/environ"
}

# Finds by their environment the processes that no group holds, and workers that the table lacks.
scan() {
  local kernel=''
  read -r comm </proc/2/comm && [[ $comm = kthreadd ]] && read -r kernel </proc/2/task/2/children
  for pid in "${listing[@]#/proc/}"; do
    [[ " 1 $kernel " != *" $pid "* && -r /proc/$pid/environ ]] && { kill_if_due "$pid" & }
  done
  pause 5
  # shellcheck disable=SC2046 # One word for each reader that is still blocked.
  kill -KILL $(jobs -pr)
}

# Records when checkpoint reports were there, so that a later line cannot date them after the lease.
copy_reports() {
  for file in "$data"/workers/*/notify; do
    [[ ! -s $file || -e ${file%notify}ended || $file.looked -nt $file ]] && continue
    touch "$file.looked" "$file.seen"
    new=$(head -c 67108864 "$file" | grep -ab '^ *checkpoint ' | tail -n 256 | cut -b -8192 | grep -aFvxf "$file.seen") &&
      printf '%s\n%s\n' "$new" "$(date +%s%3N)" >>"$file.seen"
  done
}

# A directory that was deleted or replaced leaves this guard in force.
exit_if_replaced() {
  ((active_until > 0)) && lives "$agent" && return
  if read -r owner _ guard <"$data/lease"; then
    [[ $guard != "$$" ]] && lives "$owner" && kill $$
  elif [[ ! -e $data/lease && -d $data/workers ]]; then
    kill $$ # An agent without a guard has taken over.
  fi
}

exit_if_idle() {
  ((active_until > 0)) && lives "$agent" && return
  [[ $(processes '') ]] && return
  while read -r name _ shim _ && [[ $name != "$agent" ]]; do
    [[ $shim = none ]] && forbid_start "$data/workers/$name"
  done <<<"$(tail -n +2 /proc/self/fd/3)"
  [[ $(processes '') ]] && return
  # SSH sessions must not outlive the last job.
  for parent in "${parents[@]}"; do
    for file in "$parent"/*/login/cgroup.procs; do
      while read -r pid; do ((pid > 1)) && kill -KILL "$pid"; done <"$file"
    done
  done
  kill $$
}

# Succeeds the first time that it is called for this worker and stage.
first() { [[ ! ${sent[$name.$shim.$1]} ]] && sent[$name.$shim.$1]=1; }

enforce_row() {
  local name=$1 mark=$2 shim=$3 dir=$data/workers/$1 reason=''
  fates[$mark]=keep
  if ((now >= end + $4)); then
    reason='lease-expired'
  elif [[ $7 = KILL ]]; then
    reason='killed'
  elif [[ $7 = TERM ]] && first order; then
    signal_worker TERM &
  elif ((now >= active_until && now >= $5)) && first limit; then
    term_at_time_limit &
  elif ((now >= active_until && now >= $6)); then
    reason='timed-out'
  fi
  ((now < end + $4 && end + $4 < wake_at)) && wake_at=$((end + $4))
  [[ $reason ]] || return
  fates[$mark]=kill due+=" $name"
  [[ $shim = none ]] && ((scan_at > now + 100)) && scan_at=$((now + 100))
  if first kill; then
    record_kill "$reason" &
    signal_worker KILL &
  fi
}

# The processes are listed before the table is read, so none of them began under a newer lease.
enforce() {
  listing=(/proc/[0-9]*)
  mapfile -t table </proc/self/fd/3
  mapfile -t again </proc/self/fd/3
  # shellcheck disable=SC2086 # The fields are meant to be split.
  set -- ${table[0]}
  if [[ ${table[*]} != "${again[*]}" || ${table[$6 + 1]} != "${table[0]}" ]]; then
    wake_at=$((now + 1)) # The agent was writing.
    return
  fi
  end=$3 active_until=$4 fates=() unlisted=keep due=''
  # Warm spares are not listed; an active agent ends them itself.
  ((now >= end && now >= active_until)) && unlisted=kill due=unlisted
  # shellcheck disable=SC2086 # The fields are meant to be split.
  for row in "${table[@]:1:$6}"; do enforce_row $row; done
  [[ $due = "$scanned" ]] || scanned=$due scans=0 scan_at=0
  if [[ $due ]] && ((now >= scan_at)); then
    scan &
    scan_at=$((now + (++scans < 3 ? 20 : 1000)))
  fi
}

while :; do
  read -r seconds _ </proc/uptime
  now=$((10#${seconds/./})) wake_at=$((now + 25))
  read -r _ _ end active_until orders _ </proc/self/fd/3
  ((now < end && end < wake_at)) && wake_at=$end
  if ((now >= end || now >= active_until || orders)); then enforce; else scanned='' sent=(); fi
  [[ -d /proc/${agent%.*} ]] || active_until=0
  ((now >= end - 200 || now >= active_until)) && background copy_reports
  if ((now >= active_until)); then
    background exit_if_replaced
    ((now >= idle_check_at)) && idle_check_at=$((now + 500)) && background exit_if_idle
  fi
  printf -v delay '0.%02d' $((wake_at - now))
  pause "$delay"
done
