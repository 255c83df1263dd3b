# shellcheck shell=bash
# The functions that calls.txt and random.txt use, in a call and in its jobs.

# Submits a script, and keeps its number in $J: submit SCRIPT [OPTION...]
submit() {
  printf '#!/bin/bash\n. %q\n%s\n' "$CALLS" "$1" >job.sh
  J=$(sbatch --parsable "${@:2}" job.sh)
}

# Starts a module system, and loads the first of two versions of a module: modules FILE_BELOW_USR_SHARE
modules() {
  mkdir -p modules/tool
  for version in 1 2; do printf '#%%Module\nsetenv TOOL %s\n' $version >modules/tool/$version; done
  # shellcheck disable=SC1090 # A file of a Debian package.
  . "/usr/share/$1"
  module use "$PWD/modules" && module load tool/1
}

held() { submit : --hold "$@"; }

# Repeats a command until it succeeds: await COMMAND...
await() { until "$@"; do sleep 0.1; done; }

is_gone() { [[ -z $(squeue -h -j "$J" 2>/dev/null) ]]; }
is_in() { [[ $(squeue -h -j "$J" -o %T | sort -u) = "$1" ]]; }
is_accounted() { sacct -Xn -j "$J" -o Partition | grep -q '[a-z]' && ! sacct -Xn -j "$J" -o State | grep -qE 'PENDING|RUNNING|REQUEUED'; }

# Says whether the job became eligible after its submission, and started after that.
eligibility() {
  SLURM_TIME_FORMAT=%s sacct -XnP -j "$J" -o Submit,Eligible,Start |
    awk -F'|' '{ print ($2 - $1 >= 2 ? "eligible later" : "eligible at once") ($3 >= $2 ? ", then started" : "") }'
}
# Runs a script to its end, and prints its output: job SCRIPT [OPTION...]
job() {
  submit "$1" -o out -e err "${@:2}" || return
  await is_gone
  cat out
  cat err >&2
}

# Starts a job that keeps running: running [OPTION...]
running() { submit 'sleep 300' "$@" && await is_in RUNNING; }

# Submits a long job as a user, or prints that it is refused: as USER NAME [OPTION...]
as() {
  local become=(setpriv --reuid "$1" --regid "$1" --init-groups)
  [[ ! -v STOKER_SERVER ]] || become=(env "USER=$1")
  J=$(cd /tmp && "${become[@]}" sbatch --parsable -J "$2" -o /dev/null -t 10 "${@:3}" --wrap 'exec sleep 300') || echo "$2 refused"
}

# The same, and waits until the job runs.
first() { as "$@" && await is_in RUNNING; }

# Cancels jobs as their owners: end [FILTER...]
end() { squeue -h -o '%u %F' "$@" | sort -u | while read -r owner id; do USER=$owner scancel "$id"; done; }

has_running() { (($(squeue -h -t R,CG | wc -l) == $1)) && [[ -z $(squeue -h -t CG) ]]; }

# Prints all jobs once so many run, and the scheduler had time to start another: states COUNT [FORMAT]
states() {
  await has_running "$1"
  sleep 3
  squeue -h -o "%j %t ${2:-}" | sort
}

# Prints fields of the job from the accounting, once that has its end: account FIELDS [OPTION...]
account() { await is_accounted && sacct -XnP -j "$J" -o "$@"; }

# Prints fields of `scontrol show job`: shown NAME...
shown() {
  local name record
  record=$(scontrol show job "$J")
  for name in "$@"; do grep -oE "(^| )$name=[^ ]*" <<<"$record" | tr -d ' '; done | paste -sd' '
}

# Prints variables without their prefix SLURM_, and `-` for one that is unset: show NAME...
show() {
  local name value values=()
  for name in "$@"; do
    value=SLURM_$name
    values+=("$name=${!value--}")
  done
  echo "${values[*]}"
}

# Runs a step whose tasks print their number, node and GPUs: tasks [OPTION...]
tasks() {
  # shellcheck disable=SC2016 # The tasks expand it.
  srun "$@" sh -c 'echo "$SLURM_PROCID $SLURMD_NODENAME:$SLURM_LOCALID ${CUDA_VISIBLE_DEVICES:--}"' | sort -n | paste -sd';'
  return "${PIPESTATUS[0]}"
}

# The same without what Slurm leaves to its own choice: how many tasks and nodes, and how many GPUs a task sees.
sizes() {
  # shellcheck disable=SC2016 # The tasks expand it.
  srun "$@" sh -c 'echo "tasks=$SLURM_NTASKS nodes=$SLURM_STEP_NUM_NODES gpus=$(echo "$CUDA_VISIBLE_DEVICES" | tr -cd 0-9 | wc -c)"' | sort | uniq -c | xargs
  return "${PIPESTATUS[0]}"
}

# Starts a step that runs until `finish`, and waits until it does: occupy NAME [OPTION...]
occupy() {
  # shellcheck disable=SC2016 # The tasks expand it.
  srun "${@:2}" sh -c 'echo "$SLURMD_NODENAME ${CUDA_VISIBLE_DEVICES:--}" >"$0.new$$"; mv "$0.new$$" "$0"; until [ -e finish ]; do sleep 0.1; done' "$1" &
  await test -e "$1"
}

finish() { touch finish && wait; }

# Prints whether a step finds room now: room [OPTION...]
room() { if srun --immediate=1 "$@" true 2>/dev/null; then echo room; else echo busy; fi; }
