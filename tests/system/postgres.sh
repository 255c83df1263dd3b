#!/bin/bash
# The history in a real PostgreSQL: the tests that SQLite passes too, PgBouncer, a killed leader, and a failover.
# piece: all 220s shared
# reads: */src/test/java
# needs: pg_ctlcluster postgresql
# needs: /usr/sbin/pgbouncer pgbouncer
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

initdb=$(command -v initdb || find /usr/lib/postgresql -name initdb 2>/dev/null | sort -V | tail -n 1)
[[ -n $initdb ]] || unavailable "needs PostgreSQL's server"
require /usr/sbin/pgbouncer
isolate "$@"
bin=$(dirname "$(readlink -f "$initdb")")
folder=$(mktemp -d)
owner=()
# PostgreSQL does not run as root.
if [[ $(id -u) = 0 ]]; then
  chown nobody "$folder"
  owner=(setpriv --reuid nobody --regid nogroup --clear-groups)
fi
pg() { (cd "$folder" && "${owner[@]}" "$bin/$1" "${@:2}"); }
stop() { pg pg_ctl -D "$1" -m immediate stop >/dev/null 2>&1; }
serve() { pg pg_ctl -D "$1" -l "$1.log" -w -o "-p $2 -k '' -c listen_addresses=127.0.0.1" start >/dev/null; }
trap 'kill "${pool:-}"; stop data; stop standby; rm -rf "$folder"' EXIT
is_used() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }
while port=$((20000 + RANDOM % 10000)); is_used "$port" || is_used $((port + 1)) || is_used $((port + 2)); do :; done
password=$RANDOM$RANDOM$RANDOM
echo "$password" >"$folder/password"
pg initdb -D data -U stoker -A scram-sha-256 --pwfile password -E UTF8 --locale C.UTF-8 --no-sync >/dev/null &&
  serve data "$port" || exit 1
export STOKER_TEST_POSTGRES="jdbc:postgresql://127.0.0.1:$port/postgres?user=stoker&password=$password"
export STOKER_TEST_PGBOUNCER=127.0.0.1:$((port + 1)) STOKER_TEST_STANDBY=127.0.0.1:$((port + 2))

# Transactions take turns on the pool's sessions.
echo "\"stoker\" \"$password\"" >"$folder/users"
printf '%s\n' '[databases]' "* = host=127.0.0.1 port=$port" '[pgbouncer]' listen_addr=127.0.0.1 "listen_port=$((port + 1))" \
  unix_socket_dir= auth_type=scram-sha-256 "auth_file=$folder/users" pool_mode=transaction server_round_robin=1 >"$folder/pool.ini"
"${owner[@]}" /usr/sbin/pgbouncer -q "$folder/pool.ini" &
pool=$!

.ci/junit server PostgresHistoryTest || exit
STOKER_HISTORY=$STOKER_TEST_POSTGRES ./stoker bench history --set jobs=0 --set tasks=0 --set submissions=0 \
  --set "kills=${KILLS:-5}" || exit

PGPASSWORD=$password pg pg_basebackup -D standby -h 127.0.0.1 -p "$port" -U stoker -R -c fast --no-sync &&
  serve standby $((port + 2)) || exit
printf "127.0.0.1:%s:*:stoker:$password\n" "$port" $((port + 2)) >"$folder/pgpass"
STOKER_TEST_FAILOVER="cd $folder && ${owner[*]} $bin/pg_ctl -D data -m fast stop && ${owner[*]} $bin/pg_ctl -D standby promote" \
  PGPASSFILE=$folder/pgpass .ci/junit server PostgresHistoryTest#followsAFailover
