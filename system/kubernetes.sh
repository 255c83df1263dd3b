#!/bin/bash
# Stoker as the scheduler of a real Kubernetes control plane, with fake GPU nodes and with one real kubelet.
# tier: system nightly
# needs: python3 python3
# needs: openssl openssl
# needs: ip iproute2
# needs: containerd containerd
# needs: /usr/lib/cni/bridge containernetworking-plugins
# needs: catatonit catatonit
# needs: busybox busybox-static
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
tools=$(system/kubernetes/tools) || { echo "$tools"; exit 77; }
export PATH=$tools:$PATH PYTHONDONTWRITEBYTECODE=1 STOKER_LAUNCHER=${STOKER_LAUNCHER:-$PWD/stoker}

plane=$(mktemp -d)
trap 'system/kubernetes/control-plane "$plane" down; rm -rf "$plane"' EXIT
system/kubernetes/control-plane "$plane" up &&
  STOKER_TEST_KUBECONFIG=$plane/admin.conf mvn -B -q -Dfast -pl kubernetes -am test -Dtest=ApiContractTest \
    -Dsurefire.failIfNoSpecifiedTests=false &&
  system/kubernetes/control-plane "$plane" down || exit 1
if [[ -v STOKER_SHORT ]]; then
  echo "skipped: three controllers, kills, and the checks named nightly: needs ./verify --nightly"
else
  for binding in direct extender; do
    "$STOKER_LAUNCHER" bench kubernetes --set "stoker=$STOKER_LAUNCHER" --set pods=0 --set gangs=40 --set kills=3 \
      --set "binding=$binding" || exit 1
  done
fi

system/test-host --check || exit 0
# Each has its own test host, and mostly waits.
system/test-host python3 system/kubernetes/extender.py &
extender=$! status=0
if command -v containerd >/dev/null && [[ -x /usr/lib/cni/bridge ]]; then
  system/test-host python3 system/kubernetes/check.py || status=1
else
  echo "skipped: the checks of direct binding need containerd and the CNI plugins"
fi
wait "$extender" && exit "$status"
