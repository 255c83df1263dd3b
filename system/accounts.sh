#!/bin/bash
# A lab of three machines, installed from the archive by the commands of docs/operate/lab.md. Its users follow the
# manual, each job runs as its submitter, and nobody reaches another's job, files or queue.
# tier: system nightly
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
# needs: ip iproute2
# needs: sudo sudo
# needs: git git
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
system/test-host --check || exit
packages=$(./stoker package) || exit
# A container has its own /tmp, so the home folders lie elsewhere.
TMPDIR=/var/tmp exec system/test-host python3 -B system/accounts/check.py "${packages%%$'\n'*}"
