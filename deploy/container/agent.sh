#!/bin/bash
# An agent of deploy/compose.yaml. At its first start it asks the controller for a join token, through a volume.
set -euo pipefail

# The agents share a volume, which outlasts their containers. Each is the first node in it that no other one holds.
for ((number = 1; ; number++)); do
  exec 9>>"$STOKER_DATA_DIR/agent-$number.lock"
  chmod 600 "$STOKER_DATA_DIR/agent-$number.lock"
  if flock -n 9; then break; fi
done
sleep infinity & # Holds the lock until the container ends, so that no job inherits it.
exec 9>&-
export STOKER_NODE_NAME=agent-$number STOKER_DATA_DIR=$STOKER_DATA_DIR/agent-$number
mkdir -p "$STOKER_DATA_DIR"

own=/secrets/agents/$HOSTNAME joined=$STOKER_DATA_DIR/joined

until [[ -e $joined ]]; do
  : >"$own.request"
  until [[ -s $own.join ]]; do sleep 1; done
  token=$(grep -o 'stoker-join-[^ ]*' "$own.join")
  rm -f "$own.join"
  if stoker agent --join "$token" --join-only; then : >"$joined"; else sleep 5; fi
done
exec stoker agent "$@"
