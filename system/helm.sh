#!/bin/bash
# The Helm chart: its schema and rights, and its own pods under a real control plane and kubelet.
# STOKER_ARCHIVE names an archive of `./stoker package` to use instead of packing one.
# tier: nightly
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
cd "$(dirname "${BASH_SOURCE[0]}")/.."

for tool in python3 openssl containerd runc /usr/lib/cni/bridge catatonit busybox mmdebstrap; do
  command -v "$tool" >/dev/null || { echo "skipped: no $tool"; exit 77; }
done
system/test-host --check
tools=$(system/kubernetes/tools) || { echo "$tools"; exit 77; }
debian=$(system/debian-root) || { echo "$debian"; exit 77; }
archive=${STOKER_ARCHIVE:-$(./stoker package | sed -n 1p)}
PATH=$tools:$PATH PYTHONPATH=system/kubernetes PYTHONDONTWRITEBYTECODE=1 \
  system/test-host python3 -u system/helm/check.py "$debian" "$archive"
