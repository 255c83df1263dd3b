#!/bin/bash
# Debian's Slurm with its accounting database: it must still give the answers that ./verify compares Stoker's with.
# usage: tests/system/slurm.sh [check | record | steps] [WORD]     record: rewrites the answers; steps: times 1,000 short steps on both
#        tests/system/slurm.sh dump                                prints examples/traces/small-site.txt anew
#        tests/system/slurm.sh sites check|record|stoker           the same for each folder of slurm/sites; stoker: after an import
#        tests/system/slurm.sh check|record|stoker modules         the same with Environment Modules and Lmod
# piece: calls 420s shared
# piece: sites 330s shared sites check
# piece: imports 300s shared sites stoker
# piece: modules 50s shared stoker modules
# only: calls tests/system/slurm docs/reference/slurm-commands.md
# only: sites tests/system/slurm
# downloads: slurmctld
# needs: python3 python3
# needs: munged munge
# needs: /usr/sbin/mariadbd mariadb-server-core
# needs: my_print_defaults mariadb-client-core
# needs: /usr/lib/*/libmariadb.so.3 libmariadb3
# needs: /usr/lib/*/libjwt.so.0 libjwt0
# needs: /usr/lib/*/libhwloc.so.15 libhwloc15
# needs: /usr/lib/*/libdbus-1.so.3 libdbus-1-3
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
require_test_host
require munged /usr/sbin/mariadbd apt-get

unpack_slurm
if [[ ${2:-} = modules ]]; then
  unpack_modules
  [[ $1 != stoker ]] || .ci/build || exit
fi
if [[ ${1:-} = sites ]]; then
  [[ $2 != stoker ]] || .ci/build || exit
  status=0
  for site in tests/system/slurm/sites/*; do
    echo "$site"
    tests/system/test-host python3 -B tests/system/slurm/compare.py "$2" "sites/${site##*/}" || status=1
  done
  exit "$status"
fi
[[ ${1:-} != dump ]] || exec tests/system/test-host python3 tests/system/slurm/dump.py
[[ ${1:-} != steps ]] || .ci/build --optimize || exit
exec tests/system/test-host python3 tests/system/slurm/compare.py "${1:-check}" "${@:2}"
