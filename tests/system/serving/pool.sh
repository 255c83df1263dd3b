#!/bin/bash
# A pool whose commands start and stop real agents on loopback: a gang makes it grow, and it shrinks again.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
stoker=${STOKER_LAUNCHER:-${STOKER:-$PWD/stoker}} bare_path=$PATH
work=$(mktemp -d)
# shellcheck source=tests/system/fixture/cluster.sh
. tests/system/fixture/cluster.sh

clean_up() {
  end_daemons
  for file in "$work"/*.pid; do
    if [[ -f $file ]]; then kill -KILL "$(cat "$file")" 2>/dev/null || true; fi
  done
  rm -rf "$work"
}
on_exit clean_up

new_cluster pool
sed -i '/^tls:/d' "$cluster/.config/stoker/config.yaml"
start_controller

cat >"$work/resume" <<SCRIPT
#!/bin/sh
echo "\$1 \$(date +%s%3N)" >>"$work/resumed"
for node in \$STOKER_NODES; do
  "$stoker" agent --node-name "\$node" --gpus 2 --data-dir "$cluster/\$node" &
  echo \$! >"$work/\$node.pid"
done
SCRIPT
cat >"$work/suspend" <<SCRIPT
#!/bin/sh
for node in \$STOKER_NODES; do
  kill "\$(cat "$work/\$node.pid")"
done
SCRIPT
chmod +x "$work/resume" "$work/suspend"

pool_is() { [[ $(cli pool show gpu -o json | jq -r '.status | "\(.up + .resuming + .stopping) \(.failures | length)"') = "$1 0" ]]; }
ended() { [[ $(cut -d' ' -f3 "/proc/$(cat "$work/$1.pid")/stat" 2>/dev/null) != [RSD] ]]; }

expect "pool gpu created" cli pool create gpu --min 0 --max 3 --gpus 2 --idle 2s --cooldown 5s \
  --resume "$work/resume" --suspend "$work/suspend"
printf 'name: gang\nworkers: 2\ngpus: 2\nrun: "true"\n' >"$work/gang.yaml"
job=$(cli submit "$work/gang.yaml" --parsable)
submitted_at=$(date -d "$(cli job "$job" -o json | jq -r .status.submittedAt)" +%s%3N)
await "the resume command" test -s "$work/resumed"
await "the end of the gang" job_is "$job" "COMPLETED 1"
read -r nodes resumed_at <"$work/resumed"
[[ $nodes = 'gpu-[1-2]' ]] || fail "expected gpu-[1-2] to be resumed, found $nodes"
echo "ok: a gang of two resumes two of three nodes, $((resumed_at - submitted_at)) ms after its submission"

await "the pool to shrink" pool_is 0
await "the end of agent gpu-1" ended gpu-1
await "the end of agent gpu-2" ended gpu-2
[[ $(wc -l <"$work/resumed") = 1 ]] || fail "the pool resumed nodes again"
[[ $(cli nodes -o json | jq '.items | length') = 0 ]] || fail "suspended nodes are still listed"
prints "pool gpu: scales from 0 to 2" cli events || fail "no event tells of the growth: $output"
[[ $output != *FaultOpened* && $output != *NodeSuspected* ]] || fail "a suspended node counts as a fault: $output"
echo "ok: idle nodes are drained and suspended, without a fault"
