#!/bin/bash
# An agent of deploy/compose.yaml. At its first start it asks the controller for a join token, through a volume.
set -euo pipefail
own=/secrets/agents/$HOSTNAME joined=$STOKER_DATA_DIR/joined

until [[ -e $joined ]]; do
  : >"$own.request"
  until [[ -s $own.join ]]; do sleep 1; done
  token=$(grep -o 'stoker-join-[^ ]*' "$own.join")
  rm -f "$own.join"
  if stoker agent --join "$token" --join-only; then : >"$joined"; else sleep 5; fi
done
exec stoker agent "$@"
