#!/bin/bash
# Other people's tools from conda-forge, unmodified, on a controller under TLS and two agents. Each machine has its own
# network, host name and mounts, and no route out; jobs run as an ordinary account.
# usage: system/tools.sh [CHECK...]     all checks without a name; a name also selects those that begin with it
# STOKER_TOOLS_ENVS names the folder of the conda environments, which every account must be able to read.
# STOKER_LAUNCHER names a launcher to use instead of the archive.
# tier: system nightly
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
# needs: ip iproute2
# needs: mksquashfs squashfs-tools
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
system/test-host --check
export STOKER_TOOLS_ENVS=${STOKER_TOOLS_ENVS:-/var/local/stoker-tools} PYTHONPATH=$PWD/system/accounts
umask 022

needs=$(TEST_HOST=/nonexistent python3 -B system/tools/run_checks.py --needs "$@")
while read -r name packages; do
  folder=$STOKER_TOOLS_ENVS/$name
  [[ -n $name && $(cat "$folder/installed" 2>/dev/null) != "$packages" ]] || continue
  read -ra words <<<"$packages"
  micromamba create -q -y -p "$folder" -c conda-forge "${words[@]}" </dev/null >/dev/null ||
    { echo "skipped: micromamba did not install $packages"; exit 77; }
  echo "$packages" >"$folder/installed"
done <<<"$needs"

build=${STOKER_LAUNCHER:-$(./stoker package)}
# A container has its own /tmp, so the home folders lie elsewhere.
TMPDIR=/var/tmp exec system/test-host python3 -uB system/tools/run_checks.py "${build%%$'\n'*}" "$@"
