#!/bin/bash
# `stoker batch` and `worker.inputs()` for an ordinary user under TLS. `measure [PROMPTS]` prints the numbers instead.
# piece: all 80s shared
# needs: python3 python3
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require python3
isolate "$@"
export STOKER=${STOKER:-$PWD/stoker} PYTHONPATH=$PWD/python
[[ ${1:-} != measure ]] || exec python3 -B tests/system/batch/measure.py "${2:-100000}"
timeout 900 python3 -B tests/system/batch/check.py -v "$@"
