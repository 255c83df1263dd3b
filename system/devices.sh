#!/bin/bash
# Device filters, pinned cores, GPUs in containers and image pulls, with stand-ins for NVIDIA's devices and library.
# needs: python3 python3
# needs: gcc gcc
# needs: runc runc
# needs: crun crun
# needs: busybox busybox-static
# needs: podman podman
# needs: docker-registry docker-registry
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
export PYTHONDONTWRITEBYTECODE=1
exec system/test-host python3 system/interactive/devices.py "${STOKER_LAUNCHER:-$PWD/stoker}"
