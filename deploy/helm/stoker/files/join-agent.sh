#!/bin/bash
# Joins once, with a token that the leader puts into a Secret. Only this init container sees that Secret.
set -euo pipefail
[[ ! -e $STOKER_DATA_DIR/keys/node/joined-with ]] || exit 0
echo "Waiting for a join token from the leader."
until [[ -s /join/$POD_UID ]]; do sleep 1; done
exec stoker agent --join "$(<"/join/$POD_UID")" --join-only
