#!/bin/bash
# The JUnit tests with the tag `system`: torchrun, a browser, Prometheus, containers, and long runs of several processes.
# usage: tests/system/real-parts.sh [MODULE...]
# piece: dist 800s shared dist
# piece: others 240s shared agent server raft bench
# reads: */src/test/java
# needs: chromium chromium
# needs: promtool prometheus
# needs: torchrun python3-torch
# needs: runc runc
# needs: mksquashfs squashfs-tools
# needs: busybox busybox-static
# needs: mkfs.ext4 e2fsprogs
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
isolate "$@"
run_tagged system "$@"
