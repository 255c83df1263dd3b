#!/bin/bash
# Alert rules under promtool, every dashboard's queries against the demo, and the compose file under podman.
# STOKER_ARCHIVE names an archive in target/dist to use instead of packing one.
# tier: system nightly
# needs: promtool prometheus
# needs: python3 python3
# needs: curl curl
# needs: gcc gcc
# needs: ip iproute2
# needs: iptables iptables
# needs: runc runc
# needs: catatonit catatonit
# needs: podman podman
# needs: podman-compose podman-compose
# needs: /usr/lib/podman/netavark netavark
# needs: /usr/lib/podman/aardvark-dns aardvark-dns
# needs: mmdebstrap mmdebstrap
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

has() { # has WHAT_NEEDS_THEM TOOL...
  local tool
  for tool in "${@:2}"; do
    command -v "$tool" >/dev/null || { echo "skipped: $1: no $tool"; return 1; }
  done
}

has everything prometheus promtool python3 curl || exit 77
promtool check config --syntax-only deploy/prometheus/prometheus.yml
promtool test rules deploy/prometheus/tests/*.yml
python3 system/monitoring/check.py runbook
python3 deploy/grafana/generate.py --check
echo "skipped: Grafana: its queries are tested, its provisioning and rendering are not"

if [[ -v STOKER_SHORT ]]; then
  echo "skipped: the demo's queries and the compose file: needs ./verify --nightly"
  exit 0
fi
archive=${STOKER_ARCHIVE:-$(./stoker package | sed -n 1p)}
if has "the demo" gcc; then system/monitoring/demo.sh "$archive"; fi

has compose podman podman-compose runc catatonit iptables /usr/lib/podman/{netavark,aardvark-dns} mmdebstrap || exit 0
system/test-host --check || exit 0
debian=$(system/debian-root) || { echo "$debian"; exit 0; }
system/test-host system/monitoring/compose.sh "$debian"
