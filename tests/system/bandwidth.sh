#!/bin/bash
# shapeInterface between two network namespaces, with the real tc and nft.
# piece: all 80s shared
# needs: python3 python3
# needs: tc iproute2
# needs: nft nftables
# needs: runc runc
# needs: busybox busybox-static
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
exec tests/system/test-host python3 tests/system/interactive/bandwidth.py "${STOKER_LAUNCHER:-$PWD/stoker}"
