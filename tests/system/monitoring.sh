#!/bin/bash
# Alert rules under promtool, every dashboard's queries against the demo, and the compose file under podman.
# usage: tests/system/monitoring.sh [rules|demo|compose]...     all without a name
# STOKER_ARCHIVE names an archive in target/dist to use instead of packing one.
# piece: demo 60s shared rules demo
# piece: compose 200s shared compose
# needs: promtool prometheus
# needs: python3 python3
# needs: curl curl
# needs: gcc gcc
# needs: ip iproute2
# needs: iptables iptables
# needs: runc runc
# needs: catatonit catatonit
# needs: podman podman
# needs: /usr/lib/podman/netavark netavark
# needs: podman-compose podman-compose
# needs: /usr/lib/podman/netavark netavark
# needs: /usr/lib/podman/aardvark-dns aardvark-dns
# needs: mmdebstrap mmdebstrap
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

require prometheus promtool python3 curl

rules() {
  promtool check config --syntax-only deploy/prometheus/prometheus.yml
  promtool test rules deploy/prometheus/tests/*.yml
  python3 tests/system/monitoring/check.py runbook
  python3 deploy/grafana/generate.py --check
  echo "skipped: Grafana: its queries are tested, its provisioning and rendering are not"
}

demo() {
  local host=()
  require gcc
  archive=${STOKER_ARCHIVE:-$(.ci/build --package)}
  if tests/system/test-host --check >/dev/null; then host=(tests/system/test-host); fi
  "${host[@]}" tests/system/monitoring/demo.sh "$archive"
}

compose() {
  require podman podman-compose runc catatonit iptables /usr/lib/podman/{netavark,aardvark-dns} mmdebstrap
  require_test_host
  archive=${STOKER_ARCHIVE:-$(.ci/build --package)}
  debian=$(tests/system/debian-root)
  tests/system/test-host tests/system/monitoring/compose.sh "$debian"
}

(($#)) || set -- rules demo compose
for part; do "$part"; done
