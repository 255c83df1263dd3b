#!/bin/bash
# Three controllers and two nodes in network namespaces, under submissions, while the leader meets every kind of fault in
# turn. Fails when an acknowledged job is lost or doubled, or a running one starts again. Needs root, ip and iptables.
# usage: bench/soak.sh [MINUTES]     an hour when nothing is said
set -eu
cd "$(dirname "${BASH_SOURCE[0]}")/.."
faults=()
for kind in kills pauses cuts mutes splits losses delays fullDisks; do faults+=(--set "$kind=1"); done
exec ./stoker bench failover "${faults[@]}" --set perSecond=20 --set connections=6 --set minutes="${1:-60}"
