#!/bin/bash
# 3 minutes of controllers that are killed, frozen, cut off, delayed and out of disk.
# piece: all 220s alone
# needs: ip iproute2
# needs: iptables iptables
# needs: mkfs.ext4 e2fsprogs
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# Whether this host lets us make a network of our own, with the rules that faults need, and disks in files.
may_break_things() {
  local own=stoker-verify-$$ code
  losetup --find && command -v mkfs.ext4 && ip netns add "$own" || return 1
  ip -n "$own" link add type veth && ip -n "$own" link add type bridge &&
    ip netns exec "$own" iptables -A INPUT -p tcp -m statistic --mode random --probability 0.1 -j REJECT &&
    ip netns exec "$own" iptables -t nat -A OUTPUT -j DNAT --to-destination 127.0.0.1
  code=$?
  ip netns del "$own"
  return $code
}

may_break_things >/dev/null 2>&1 || unavailable "needs root, network namespaces, iptables and loop devices"
exec bench/soak.sh 3
