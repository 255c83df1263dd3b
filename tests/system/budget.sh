#!/bin/bash
# Compares what commands, tasks, requests and simulations cost, in counts, with tests/system/budget/counts.txt.
# `record` rewrites that file. See docs/develop/testing.md.
# piece: all 60s shared
# needs: python3 python3
# needs: strace strace
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require python3 strace
isolate "$@"
exec python3 -B tests/system/budget/check.py "$@"
