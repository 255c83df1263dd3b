#!/bin/bash
# Device filters, pinned cores, GPUs in containers and image pulls, with stand-ins for NVIDIA's devices and library.
# piece: all 110s shared
# needs: python3 python3
# needs: gcc gcc
# needs: runc runc
# needs: crun crun
# needs: busybox busybox-static
# needs: podman podman
# needs: /usr/lib/podman/netavark netavark
# needs: docker-registry docker-registry
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
exec tests/system/test-host python3 tests/system/interactive/devices.py "${STOKER_LAUNCHER:-$PWD/stoker}"
