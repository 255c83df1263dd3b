#!/bin/bash
# A lab of three machines, installed from the archive by the commands of docs/operate/lab.md. Its users follow the
# manual, each job runs as its submitter, and nobody reaches another's job, files or queue.
# With three controllers, it loses each in turn, rotates the authority, and is restored from a backup.
# piece: users 430s shared check
# piece: controllers 420s shared controllers
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
# needs: ip iproute2
# needs: sudo sudo
# needs: git git
# needs: curl curl
# needs: /usr/lib/python3/dist-packages/fusepy.py python3-fusepy
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
require /dev/fuse /usr/lib/python3/dist-packages/fusepy.py
unpack_modules
archive=${STOKER_ARCHIVE:-$(.ci/build --package)} || exit
if (($# == 0)); then
  STOKER_ARCHIVE=$archive "$0" check && STOKER_ARCHIVE=$archive "$0" controllers
  exit
fi
# A container has its own /tmp, so the home folders lie elsewhere.
TMPDIR=/var/tmp exec tests/system/test-host python3 -B "tests/system/accounts/$1.py" "$archive"
