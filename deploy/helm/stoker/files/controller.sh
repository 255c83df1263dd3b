#!/bin/bash
# The first pod of a new release starts the cluster. Any other pod with an empty volume joins with a token that the
# leader puts into a Secret, so a lost volume never starts a second cluster.
set -euo pipefail
# A controller writes this file once it is a member.
[[ ! -e $STOKER_DATA_DIR/ca/reached-at ]] || exec stoker controller
[[ $STOKER_NODE_NAME != *-0 || -e /join/ca.pem ]] || exec stoker controller
echo "This volume is empty; waiting for a join token from the leader. If no controller is left, see docs/operate/helm.md."
until [[ -s /join/$POD_UID ]]; do sleep 1; done
exec stoker controller --join "$(<"/join/$POD_UID")"
