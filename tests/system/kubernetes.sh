#!/bin/bash
# Stoker as the scheduler of a real Kubernetes control plane, with fake GPU nodes and with one real kubelet.
# usage: tests/system/kubernetes.sh [contract|kills|direct|extender]...     all without a name
# piece: direct 140s shared direct
# piece: extender 260s shared extender
# piece: kills 240s shared contract kills
# reads: */src/test/java
# needs: python3 python3
# needs: openssl openssl
# needs: ip iproute2
# needs: containerd containerd
# needs: /usr/lib/cni/bridge containernetworking-plugins
# needs: catatonit catatonit
# needs: busybox busybox-static
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
tools=$(tests/system/kubernetes/tools)
export PATH=$tools:$PATH STOKER_LAUNCHER=${STOKER_LAUNCHER:-$PWD/stoker}

contract() (
  plane=$(mktemp -d)
  trap 'tests/system/kubernetes/control-plane "$plane" down; rm -rf "$plane"' EXIT
  tests/system/kubernetes/control-plane "$plane" up
  STOKER_TEST_KUBECONFIG=$plane/admin.conf .ci/junit kubernetes ApiContractTest
)

kills() {
  for binding in direct extender; do
    "$STOKER_LAUNCHER" bench kubernetes --set "stoker=$STOKER_LAUNCHER" --set pods=0 --set gangs=40 --set kills=3 \
      --set "binding=$binding"
  done
}

direct() {
  require containerd /usr/lib/cni/bridge
  python3 tests/system/kubernetes/check.py
}

extender() {
  python3 tests/system/kubernetes/extender.py
}

# Each part needs a new host.
(($#)) || set -- contract kills direct extender
if (($# > 1)); then
  for part; do "$suite_file" "$part"; done
else
  [[ $1 = contract || $1 = kills || -v TEST_HOST ]] || require_test_host
  isolate "$1"
  "$1"
fi
