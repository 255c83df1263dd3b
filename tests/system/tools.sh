#!/bin/bash
# Other people's tools from conda-forge, unmodified, on a controller under TLS and two agents. Each machine has its own
# network, host name and mounts, and no route out; jobs run as an ordinary account.
# usage: tests/system/tools.sh [CHECK...]     all checks without a name; a name also selects those that begin with it
# STOKER_TOOLS_ENVS names the folder of the conda environments, which every account must be able to read.
# STOKER_LAUNCHER names a launcher to use instead of the archive.
# piece: mpi 300s shared mpirun mpi_pmix mpi_steps mpi_client mpi_faults mpi_hangs
# piece: jobs 240s shared mpi_restart mpi_settings mpi_job mpi_whole container
# piece: frameworks 90s shared ray jax accelerate dask
# needs: python3 python3
# needs: runc runc
# needs: busybox busybox-static
# needs: ip iproute2
# needs: mksquashfs squashfs-tools
# needs: /usr/lib/*/libpmix.so.2 libpmix2
# needs: /usr/lib/*/libpmi2.so.0 libpmi2-0
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
export STOKER_TOOLS_ENVS=${STOKER_TOOLS_ENVS:-/var/local/stoker-tools} PYTHONPATH=$PWD/tests/system/accounts
umask 022

needs=$(TEST_HOST=/nonexistent python3 -B tests/system/tools/run_checks.py --needs "$@")
while read -r name packages; do
  read -ra words <<<"$packages"
  [[ -z $name ]] || conda_environment "$STOKER_TOOLS_ENVS/$name" "${words[@]}"
done <<<"$needs"

build=${STOKER_LAUNCHER:-${STOKER_ARCHIVE:-$(.ci/build --package)}}
# A container has its own /tmp, so the home folders lie elsewhere.
TMPDIR=/var/tmp exec tests/system/test-host python3 -uB tests/system/tools/run_checks.py "$build" "$@"
