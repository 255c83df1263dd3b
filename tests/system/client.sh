#!/bin/bash
# The portable client's archive, unpacked and run with only BusyBox's shell and tools.
# piece: all 60s shared
# needs: python3 python3
# needs: busybox busybox-static
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require python3 busybox
isolate "$@"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/tools" "$work/my programs"
busybox --install -s "$work/tools"
busybox unzip -q "$(deploy/client/package.sh 0 target/stoker/current "$JAVA_HOME" "$work")" -d "$work/my programs"
python=$(python3 -c 'import sys; print(sys.executable)')
timeout 300 env PATH="$work/tools" "$python" -B tests/system/client/check.py "$work/my programs"
