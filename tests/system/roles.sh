#!/bin/bash
# examples/roles as its guide runs it: a trainer beside two llama-servers on two nodes, one of which is killed.
# STOKER_SERVING_ENV names an environment to use instead of installing one; STOKER_LAUNCHER another launcher.
# piece: all 120s shared
# needs: jq jq
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
stoker=${STOKER_LAUNCHER:-$PWD/stoker}
conda=${STOKER_SERVING_ENV:-$STOKER_CACHE/serving-env}
require jq
[[ -v STOKER_SERVING_ENV ]] || conda_environment "$conda" 'llama.cpp=*=cpu*' python=3.12 gguf openai
isolate "$@"
SECONDS=0

work=$(mktemp -d)
bare_path=$conda/bin:$PATH
# shellcheck source=tests/system/fixture/cluster.sh
. tests/system/fixture/cluster.sh
new_cluster roles
environment+=(${JAVA_HOME:+"JAVA_HOME=$JAVA_HOME"})
clean_up() {
  cli cancel learn-digits >/dev/null 2>&1 || true
  cli wait learn-digits >/dev/null 2>&1 || true
  end_daemons
  rm -rf "$work"
}
on_exit clean_up
start_cluster

job=$(cd examples/roles && cli submit job.yaml -e STEPS=200 --parsable)
await "both servers' answers" prints 'servers 2' cli logs "$job" --role trainer
# The command may end with its worker.
# shellcheck disable=SC2016 # The worker's shell expands it.
cli exec "$job" --role server --rank 1 -- sh -c 'kill -KILL $(cat $STOKER_TMPDIR/server.pid)' || true
cli wait "$job" || fail "the job: $(cli job "$job")"

job_is "$job" "COMPLETED 1" || fail "the whole job restarted: $(cli job "$job")"
cli logs "$job" --role trainer >"$work/trainer.log"
[[ $(grep -c '^step 1/' "$work/trainer.log") = 1 ]] || fail "the trainer started again"
grep -q 'servers 1$' "$work/trainer.log" || fail "no step ran while the server was away"
tail -n 1 "$work/trainer.log" | grep -E '^step 200/200 reward (0\.9|1\.0). servers 2$' ||
  fail "expected a high reward from both servers, found $(tail -n 1 "$work/trainer.log")"
servers_ended() { cli job "$job" -o json | jq -e 'all(.status.workers[]; .holding | not)'; }
await "the end of the servers" servers_ended
cli job "$job" -o json | jq -e '[.status.workers[] | select(.role == "server")] | length == 3' >/dev/null ||
  fail "expected one replaced server: $(cli job "$job")"

stop_cluster
echo "all passed after $SECONDS s"
