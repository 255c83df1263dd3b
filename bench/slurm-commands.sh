#!/bin/bash
# Prints the caller's CPU time for Slurm's commands outside a job, under TLS, for an older build and this one.
# Both ask one controller of this build, in turns. Give both their start-up caches first: `stoker optimize`.
# usage: bench/slurm-commands.sh OLDER_LAUNCHER [LAUNCHER] [ROUNDS]
set -euo pipefail
old=$(realpath "${1:?expected the launcher of an older build}")
new=$(realpath "${2:-$(dirname "${BASH_SOURCE[0]}")/../stoker}")
rounds=${3:-21} port=${PORT:-22100}
"$old" version --client
"$new" version --client

work=$(mktemp -d)
cd "$work"
unset "${!STOKER_@}" XDG_RUNTIME_DIR
export XDG_CONFIG_HOME=$work/config XDG_DATA_HOME=$work/data XDG_STATE_HOME=$work/state LC_ALL=C.UTF-8
"$new" up --tls on --gpus 2 --http "127.0.0.1:$port" --raft "127.0.0.1:$((port + 1))" \
  --agents "127.0.0.1:$((port + 2))" >up.log 2>&1 &
controller=$!
trap 'kill "$controller" || true; wait; rm -rf "$work"' EXIT
until grep -qs 'Stoker is up' up.log; do
  kill -0 "$controller" || { cat up.log >&2 && exit 1; }
  sleep 0.5
done
export STOKER_SERVER=https://127.0.0.1:$port
"$old" compat slurm --install old >/dev/null
"$new" compat slurm --install new >/dev/null
printf '#!/bin/bash\n#SBATCH --hold --gpus-per-node=1 --time=10\nsrun true\n' >job.sh

# Prints user and system time in ms, with that of child processes.
cpu() {
  local TIMEFORMAT='%3U %3S'
  { time "$@" >/dev/null 2>&3; } 3>&2 2>&1 | awk '{ print ($1 + $2) * 1000 }'
}

median() { sort -n "$1" | sed -n "$(((rounds + 1) / 2))p"; }

echo "first call of this build, which starts Java: $(cpu new/squeue) ms"
for line in "sbatch job.sh" squeue sacct sinfo; do
  read -ra words <<<"$line"
  rm -f old.ms new.ms
  for ((round = 0; round < rounds; round++)); do
    for build in old new; do
      cpu "$build/${words[0]}" "${words[@]:1}" >>"$build.ms"
    done
  done
  echo "${words[0]}: older $(median old.ms) ms, this $(median new.ms) ms (medians of $rounds)"
done
