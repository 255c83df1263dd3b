#!/bin/bash
# Two nodes as installers leave them: own name on 127.0.1.1, noexec /tmp, later mounts, no /dev/nvidia-uvm.
# piece: all 180s shared
# needs: python3 python3
# needs: /usr/lib/python3/dist-packages/torch python3-torch
# needs: gcc gcc
# needs: runc runc
# needs: crun crun
# needs: busybox busybox-static
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
exec tests/system/test-host python3 tests/system/interactive/node_setup.py "${STOKER_LAUNCHER:-$PWD/stoker}"
