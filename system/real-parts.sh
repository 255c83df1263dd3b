#!/bin/bash
# The JUnit tests with the tag `system`: torchrun, a browser, Prometheus, containers, and long runs of several processes.
# needs: chromium chromium
# needs: promtool prometheus
# needs: torchrun python3-torch
# needs: runc runc
# needs: mksquashfs squashfs-tools
# needs: busybox busybox-static
# needs: mkfs.ext4 e2fsprogs
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
exec .ci/test -Dfast -Psystem verify
