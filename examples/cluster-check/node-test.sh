#!/bin/sh
# For --node-test: DCGM and NCCL on a single node, and NCCL alone on a pair.
set -eu
here=$(dirname "$0")
[ -n "$STOKER_PEER" ] || "$here/dcgm-diag.sh"
exec "$here/nccl-tests.sh"
