#!/bin/bash
# Shells, standard input and ports of jobs at a real terminal, through a leader and a follower.
# piece: all 70s shared
# needs: python3 python3
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
isolate "$@"
exec python3 tests/system/interactive/check.py "${STOKER_LAUNCHER:-$PWD/stoker}"
