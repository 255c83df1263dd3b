#!/bin/bash
# The history in a real PostgreSQL: the tests that SQLite passes too, and three controllers whose leader is killed.
# piece: all 180s shared
# covers: */server/history/* */server/api/history/* *.sql
# needs: pg_ctlcluster postgresql
set -uo pipefail
# shellcheck source=system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

initdb=$(command -v initdb || find /usr/lib/postgresql -name initdb 2>/dev/null | sort -V | tail -n 1)
[[ -n $initdb ]] || unavailable "needs PostgreSQL's server"
isolate "$@"
bin=$(dirname "$initdb")
folder=$(mktemp -d)
owner=()
# PostgreSQL does not run as root.
if [[ $(id -u) = 0 ]]; then
  chown nobody "$folder"
  owner=(setpriv --reuid nobody --regid nogroup --clear-groups)
fi
pg() { (cd "$folder" && "${owner[@]}" "$bin/$1" "${@:2}"); }
trap 'pg pg_ctl -D data -m immediate stop >/dev/null; rm -rf "$folder"' EXIT
while port=$((20000 + RANDOM % 10000)); (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do :; done
password=$RANDOM$RANDOM$RANDOM
echo "$password" >"$folder/password"
pg initdb -D data -U stoker -A scram-sha-256 --pwfile password -E UTF8 --no-sync >/dev/null &&
  pg pg_ctl -D data -l log -w -o "-p $port -k '' -c listen_addresses=127.0.0.1" start >/dev/null || exit 1
url="jdbc:postgresql://127.0.0.1:$port/postgres?user=stoker&password=$password"

STOKER_TEST_POSTGRES=$url .ci/junit server PostgresHistoryTest &&
  STOKER_HISTORY=$url STOKER_LEASE=60s ./stoker bench history --set jobs=0 --set tasks=0 --set submissions=0 --set "kills=${KILLS:-5}"
