#!/bin/bash
# `resultStore` in a real SeaweedFS: objects, its refusals and an outage, and that jobs do not get the controller's keys.
# piece: all 120s shared
# reads: */src/test/java
# needs: curl curl
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
seaweedfs=$STOKER_CACHE/seaweedfs
conda_environment "$seaweedfs" seaweedfs
isolate "$@"

work=$(mktemp -d) stoker=$PWD/stoker bare_path=$PATH
# shellcheck source=tests/system/fixture/cluster.sh
. tests/system/fixture/cluster.sh
export WEED=$seaweedfs/bin/weed WEED_DATA=$work/seaweed STOKER_TEST_SEAWEED=$PWD/tests/system/result-store/seaweed
mkdir "$WEED_DATA"
# shellcheck disable=SC2016 # Expanded at the end.
on_exit 'end_daemons; "$STOKER_TEST_SEAWEED" stop; rm -rf "$work"'

# Eight free ports in a row.
next_port
for ((WEED_PORT = port; port < WEED_PORT + 7; )); do
  last=$port
  next_port
  ((port == last + 1)) || WEED_PORT=$port
done
# With these, the client looks for nothing elsewhere.
aws=("AWS_ENDPOINT_URL=http://127.0.0.1:$WEED_PORT" AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=stoker
  "AWS_SECRET_ACCESS_KEY=secret$RANDOM$RANDOM" AWS_EC2_METADATA_DISABLED=true)
unset AWS_ENDPOINT_URL_S3 AWS_SESSION_TOKEN AWS_PROFILE
export WEED_PORT "${aws[@]}"
"$STOKER_TEST_SEAWEED" start

.ci/junit server BucketStoreTest

new_cluster up
environment+=("${aws[@]}")
"${environment[@]}" "$stoker" up --gateway off --result-store s3://results/up >"$cluster/controller.out" 2>&1 &
pids[controller]=$!
await "the controller" grep -q 'Stoker is up' "$cluster/controller.out"
# The client has no keys, so the job could get them only from the agent.
environment=("${environment[@]:0:${#environment[@]}-${#aws[@]}}")
expect STOKER_JOB_ID= cli run -- env
[[ $output != *AWS_* ]] || fail "a job has the controller's variables: $(grep -o '^AWS_\w*' <<<"$output")"

# A node stays while the store is away, and its result outlives it.
# shellcheck disable=SC2016 # The job expands it.
job=$(cli submit --parsable --wait -- sh -c 'seq 300000 >"$STOKER_OUTPUT_DIR/rows"')
node=$(cli nodes -o name)
"$STOKER_TEST_SEAWEED" stop
cli decommission --no-wait "$node"
await "the refused move" grep -q 'stays, because it has the only copy' "$cluster/controller.out"
"$STOKER_TEST_SEAWEED" start
await "the moved result" prints 'on resultStore' cli job "$job"
cli cp "$job:rows" "$work/rows"
seq 300000 | cmp - "$work/rows"
stop controller
