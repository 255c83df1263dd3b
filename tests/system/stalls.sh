#!/bin/bash
# Real faults in the lab of the suite `accounts`: the packaged configuration, default timeouts and TLS. Healthy jobs
# outlive a bad minute, no job runs twice, a sick node harms nobody else, and slow disks leave a leader.
# piece: minute 240s alone minute
# piece: nodes 240s shared nodes
# piece: replicas 180s alone replicas
# piece: controllers 220s alone controllers
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
# needs: ip iproute2
# needs: sudo sudo
# needs: curl curl
# needs: mkfs.ext4 e2fsprogs
# needs: bindfs bindfs
# needs: gcc gcc
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
require python3 runc busybox sudo curl mkfs.ext4 bindfs gcc
STOKER_ARCHIVE=${STOKER_ARCHIVE:-$(.ci/build --package)} || exit
export STOKER_ARCHIVE TMPDIR=/var/tmp
if (($# == 0)); then
  for piece in minute nodes replicas controllers; do "$suite_file" "$piece" || exit; done
  exit
fi
[[ -n ${STALLS_DISK:-} ]] || STALLS_DISK=$(mktemp -d) exec unshare --mount tests/system/stalls.sh "$@"

# The disk that the checks freeze is made outside the test host, so that it is thawed also when that host is killed.
trap '{ fsfreeze -u "$STALLS_DISK/mount"; umount -l "$STALLS_DISK/mount"; } 2>/dev/null; rm -rf "$STALLS_DISK"' EXIT
chmod 755 "$STALLS_DISK"
truncate -s 8G "$STALLS_DISK/image"
mkfs.ext4 -q "$STALLS_DISK/image" || exit
mount -o loop,X-mount.mkdir "$STALLS_DISK/image" "$STALLS_DISK/mount" || unavailable "no loop device"
PYTHONPATH=tests/system/accounts tests/system/test-host python3 -B "tests/system/stalls/check_$1.py"
