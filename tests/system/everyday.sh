#!/bin/bash
# bench/everyday.sh with small counts: each system must start and give every figure. No time is judged.
# piece: all 90s shared
# downloads: slurmctld
# needs: python3 python3
# needs: rsync rsync
# needs: munged munge
# needs: /usr/lib/*/libhwloc.so.15 libhwloc15
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
STOKER_TRAIN=no exec bench/everyday.sh --quick
