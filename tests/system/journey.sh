#!/bin/bash
# A new user's first day, from a laptop that shares no folder or account with the packaged lab: projects with uv, venv
# and conda, logs, results, a notebook, a model and a batch. Its nodes are set up like a site's.
# piece: all 360s shared
# needs: python3 python3
# needs: /usr/lib/python3*/ensurepip python3-venv
# needs: busybox busybox-static
# needs: ip iproute2
# needs: sudo sudo
# needs: curl curl
# needs: /usr/lib/python3/dist-packages/fusepy.py python3-fusepy
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
require /dev/fuse /usr/lib/python3/dist-packages/fusepy.py
unpack_modules
tools=$STOKER_CACHE/journey-env
conda_environment "$tools" python=3.12 uv conda jupyterlab openai
archive=${STOKER_ARCHIVE:-$(.ci/build --package)} || exit
TMPDIR=/var/tmp exec tests/system/test-host python3 -B tests/system/accounts/journey.py "$archive" "$tools" "$@"
