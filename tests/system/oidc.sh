#!/bin/bash
# Signing in at a real Keycloak: `stoker login`, the renewal of its token, the Python package and the dashboard.
# piece: all 180s shared
# reads: */src/test/java
# needs: chromium chromium
# needs: curl curl
# needs: python3 python3
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=deploy/toolchain.sh
home=$PWD && . deploy/toolchain.sh && provide_toolchain no

version=26.7.3
archive=$STOKER_CACHE/keycloak-quarkus-dist-$version.tar.gz
if [[ ! -f $archive ]]; then
  [[ ${STOKER_INSTALL:-yes} = yes ]] || unavailable "--no-install, and there is no Keycloak"
  ./mvnw -B -q -N dependency:copy "-Dartifact=org.keycloak:keycloak-quarkus-dist:$version:tar.gz" \
    "-DoutputDirectory=$STOKER_CACHE/keycloak" || unavailable "Maven did not fetch Keycloak $version"
  mv "$STOKER_CACHE/keycloak/${archive##*/}" "$archive"
fi
isolate "$@"

# shellcheck source=tests/system/fixture/waits.sh
. tests/system/fixture/waits.sh
work=$(mktemp -d)
clean_up() {
  kill "${keycloak:-}" && wait
  rm -rf "$work"
}
on_exit clean_up
tar -xzf "$archive" -C "$work" --strip-components=1
install -D tests/system/oidc/realm.json "$work/data/import/realm.json"
while port=$((20000 + RANDOM % 10000)); (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do :; done
JAVA_OPTS='-Xmx768m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC' "$work/bin/kc.sh" start-dev --import-realm --db=dev-mem \
  --http-host=127.0.0.1 "--http-port=$port" >"$work/keycloak.out" 2>&1 &
keycloak=$!
export STOKER_TEST_ISSUER=http://127.0.0.1:$port/realms/lab
started_or_ended() { curl -fsm 10 -o /dev/null "$STOKER_TEST_ISSUER" || ! kill -0 "$keycloak"; }
patience=900 await Keycloak started_or_ended
kill -0 "$keycloak" || fail "Keycloak ended"
.ci/junit dist "$@" KeycloakIT
