#!/bin/bash
# `setup`, sweeps and `stoker ssh` with OpenSSH and rsync, for two ordinary accounts under TLS and `jobUser: submitter`.
# piece: all 330s shared
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
# needs: ssh openssh-client
# needs: /usr/lib/openssh/sftp-server openssh-sftp-server
# needs: rsync rsync
# needs: curl curl
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
# Other accounts may be unable to read the checkout.
launcher=${STOKER_LAUNCHER:-$(.ci/build --package)} || exit
TMPDIR=/var/tmp exec tests/system/test-host python3 -B tests/system/interactive/research.py "$launcher" "$@"
