#!/bin/bash
# Trains on two nodes while the job goes from 4 to 8 to 2 workers, again and again, and checks that it is never started
# anew, that the workers that stay keep their process, and that the losses are those of a run nobody disturbed.
# usage: bench/elastic.sh [ddp-java|pytorch] [ROUNDS]        prints one JSON line; exit code 0 = all held
#
# "outOfStep" is the time in which rank 0 did not train because the gang formed anew.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
example=${1:-ddp-java} rounds=${2:-5} stoker=${STOKER:-./stoker}
command -v jq >/dev/null && command -v curl >/dev/null || { echo "elastic: needs jq and curl" >&2; exit 2; }
[[ -f examples/$example/job.yaml ]] || { echo "elastic: expected ddp-java or pytorch, found $example" >&2; exit 2; }

folder=$(mktemp -d "${TMPDIR:-/tmp}/stoker-elastic.XXXXXX")
free_port() { local p; while p=$((20000 + RANDOM % 10000)); do (exec 3<>/dev/tcp/127.0.0.1/$p) 2>/dev/null || { echo $p; return; }; done; }
http=$(free_port) agents=$(free_port)
url="http://127.0.0.1:$http"
export STOKER_SERVER=$url
"$stoker" version --client >/dev/null || exit 2   # builds when needed
"$stoker" up --http 127.0.0.1:"$http" --raft 127.0.0.1:"$(free_port)" --agents 127.0.0.1:"$agents" \
  --data-dir "$folder/n1" --node-name n1 --gpus 4 --insecure-loopback >"$folder/n1.log" 2>&1 &
up=$!
"$stoker" agent --agents 127.0.0.1:"$agents" --data-dir "$folder/n2" --node-name n2 --gpus 4 >"$folder/n2.log" 2>&1 &
agent=$!
stop() { curl -fsS -m 10 -X POST "$url/api/v1/jobs/1/cancel" >/dev/null 2>&1; sleep 1; kill "$agent" "$up"; wait; rm -rf "$folder"; }
trap stop EXIT
fail() { echo "elastic: $1" >&2; tail -3 "$folder"/*.log >&2; exit 1; }
# $1 what to wait for, then a command; 120 s at most
await() { local what=$1 i; shift; for ((i = 0; i < 1200; i++)); do "$@" && return; sleep 0.1; done; fail "no $what after 120 s"; }
both() { [[ $(curl -fs -m 5 "$url/api/v1/cluster" | jq .nodes.up) == 2 ]]; }
log() { curl -fs -m 10 "$url/api/v1/jobs/$1/logs?rank=$2&limit=1048576" | sed 's/^\[[0-9]*\] //'; }
trains_with() { [[ $(log 1 0 | tail -1) == *" workers $1" ]]; }
scale() {
  curl -fsS -m 10 -X POST -H "Content-Type: application/json" -d "{\"workers\":$1}" "$url/api/v1/jobs/1/scale" >/dev/null ||
    fail "a change to $1 workers was refused"
  await "training with $1 workers" trains_with "$1"
}
submit() { # $1 steps, $2 milliseconds a step, then options
  sed -E "/^retries:/d; s/STEPS: \"[0-9]+\"/STEPS: \"$1\"/; s/STEP_MILLIS: \"[0-9]+\"/STEP_MILLIS: \"$2\"/" "examples/$example/job.yaml" >"$folder/job.yaml"
  "$stoker" submit "$folder/job.yaml" --workdir "$PWD/examples/$example" "${@:3}" >/dev/null || fail "the job was refused"
}

await "second node" both
submit 1000000 5
await "training with 4 workers" trains_with 4
attempts() { curl -fsS -m 10 "$url/api/v1/jobs/1" | jq '.status.attempts | length'; }
before=$(attempts)   # a second one when the gang's port was taken at the start
for ((round = 0; round < rounds; round++)); do scale 8; scale 2; done
log 1 0 >"$folder/rank0"; log 1 1 >"$folder/rank1"
restarts=$(($(attempts) - before))
if ((restarts > 0)); then
  echo "elastic: it was started anew:" >&2
  "$stoker" job 1 >&2; for rank in 0 1 2 3 4 5 6 7; do "$stoker" logs 1 --attempt 1 --rank $rank --tail 12 >&2; done
fi
curl -fsS -m 10 -X POST "$url/api/v1/jobs/1/cancel" >/dev/null

losses() { sed -nE 's/^step ([0-9]+) loss ([0-9.]+) .*/\1 \2/p'; }
losses <"$folder/rank0" >"$folder/changed"
steps=$(tail -1 "$folder/changed" | cut -d' ' -f1)
submit "$steps" 0 --wait
log 2 0 | losses >"$folder/undisturbed"
processes() { sed -nE 's/^pid ([0-9]+) .*/\1/p' "$folder/$1" | sort -u | wc -l; }
seconds() { sed -nE "s/.* of $1 in after step [1-9][0-9]*, ([0-9.]+) s/\1/p" "$folder/rank0" | jq -s 'sort | {median: .[length / 2 | floor], most: .[-1]}'; }
difference=$(paste -d' ' "$folder/changed" "$folder/undisturbed" |
  awk '$1 != $3 {bad = 1} {d = $2 - $4; if (d < 0) d = -d; if (d > most) most = d} END {print bad ? "null" : most + 0}')
result=$(jq -nc --arg example "$example" --argjson rounds "$rounds" --argjson steps "$steps" --argjson restarts "$restarts" \
  --argjson processes "[$(processes rank0),$(processes rank1)]" --argjson grow "$(seconds 8)" --argjson shrink "$(seconds 2)" \
  --argjson difference "$difference" \
  '{$example, $rounds, $steps, $restarts, processesOfSurvivors: $processes, outOfStepSeconds: {to8: $grow, to2: $shrink},
    largestLossDifference: $difference}')
echo "$result"
jq -e '.restarts == 0 and .processesOfSurvivors == [1, 1] and .largestLossDifference != null and .largestLossDifference < 0.001' \
  <<<"$result" >/dev/null
