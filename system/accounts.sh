#!/bin/bash
# Jobs of two Unix accounts on two nodes: each runs as its submitter, and neither reaches the other's job or files.
# The accounts exist only in a private mount namespace.
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
if ((EUID != 0)) || ! unshare --mount true; then
  echo "skipped: needs root and a mount namespace"
  exit 77
fi
exec unshare --mount python3 -B system/accounts/check.py "${STOKER_LAUNCHER:-$PWD/stoker}"
