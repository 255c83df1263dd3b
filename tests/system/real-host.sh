#!/bin/bash
# Boots Debian under QEMU's software emulation, with systemd, cgroup v2, logind, sshd, PAM, autofs and the kernel's NFS
# server. The machine installs the package, runs the lab's guide, and tries what a site's nodes make difficult.
# piece: all 650s alone
# reads: docs/operate/lab.md docs/operate/ssh-to-nodes.md
# needs: qemu-system-x86_64 qemu-system-x86
# needs: mmdebstrap mmdebstrap
# needs: mke2fs e2fsprogs
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require qemu-system-x86_64 mmdebstrap mke2fs dpkg-deb
[[ $EUID = 0 && $(uname -m) = x86_64 ]] || unavailable "the machine's disk needs root on x86-64"
image=$(tests/system/real-host/image) || exit
.ci/build --package >/dev/null
# shellcheck source=tests/system/fixture/waits.sh
. tests/system/fixture/waits.sh
work=$(mktemp -d)
on_exit "rm -rf '$work'"
mkdir "$work/files"
cp "$(grep '\.deb$' target/packages.txt)" "$work/files/stoker.deb"
cp tests/system/real-host/{boot,*.py} tests/system/accounts/guide.py docs/operate/{lab,ssh-to-nodes}.md "$work/files"

# Under emulation `stoker optimize` would take half an hour. The caches must hold no code for this machine's processor.
dpkg-deb -x "$work/files/stoker.deb" "$work/unpacked"
ln -s package "$work/unpacked/opt/stoker/current"
JAVA_TOOL_OPTIONS='-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching' "$work/unpacked/opt/stoker/bin/stoker" optimize
mv "$work"/unpacked/opt/stoker/package/*.aot "$work/files"
mke2fs -q -t ext4 -d "$work/files" "$work/files.disk" 1G >/dev/null

echo "-- boot (at $SECONDS s)"
timeout 840 qemu-system-x86_64 -accel tcg,tb-size=2048 -cpu Nehalem -smp 2 -m 4G -nodefaults -display none -nic none -no-reboot \
  -kernel "$image/kernel" -initrd "$image/initrd" \
  -append 'root=/dev/vda rw console=ttyS0 panic=1 mitigations=off init=/bin/sh -- -c "mount /dev/vdb /mnt && exec /mnt/boot"' \
  -drive "file=$image/disk,format=raw,if=virtio,snapshot=on,cache=unsafe" -drive "file=$work/files.disk,format=raw,if=virtio,snapshot=on" \
  -serial "file:$work/console.out" -serial stdio </dev/null | tee "$work/checks.out"
grep -q '^all passed' "$work/checks.out" || fail "the checks on the machine"
echo "all passed after $SECONDS s"
