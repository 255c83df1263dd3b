#!/bin/bash
# A lab of three machines, installed from the archive by the commands of docs/operate/lab.md. Its users follow the
# manual, each job runs as its submitter, and nobody reaches another's job, files or queue.
# piece: all 430s shared
# covers: docs/operate/lab.md deploy/config deploy/systemd */agent/account/* */agent/sandbox/* */server/access/*
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
# needs: ip iproute2
# needs: sudo sudo
# needs: git git
set -uo pipefail
# shellcheck source=system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
archive=${STOKER_ARCHIVE:-$(.ci/build --package)} || exit
# A container has its own /tmp, so the home folders lie elsewhere.
TMPDIR=/var/tmp exec system/test-host python3 -B system/accounts/check.py "$archive"
