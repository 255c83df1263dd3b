#!/bin/bash
# The Helm chart: its schema and rights, and its own pods under a real control plane and kubelet.
# STOKER_ARCHIVE names an archive of `./stoker package` to use instead of packing one.
# It runs alone, because five JVMs start at once beside a control plane, which takes two cores.
# piece: all 500s alone
# needs: python3 python3
# needs: openssl openssl
# needs: ip iproute2
# needs: containerd containerd
# needs: runc runc
# needs: /usr/lib/cni/bridge containernetworking-plugins
# needs: catatonit catatonit
# needs: busybox busybox-static
# needs: mmdebstrap mmdebstrap
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

require python3 openssl containerd runc /usr/lib/cni/bridge catatonit busybox mmdebstrap
require_test_host
tools=$(tests/system/kubernetes/tools)
debian=$(tests/system/debian-root)
archive=${STOKER_ARCHIVE:-$(.ci/build --package)}
PATH=$tools:$PATH PYTHONPATH=tests/system/kubernetes \
  tests/system/test-host python3 -u tests/system/helm/check.py "$debian" "$archive"
