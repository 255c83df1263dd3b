#!/bin/bash
# Clients and a controller behind a real forward proxy with a password, which alone knows the names under .test.
# piece: all 60s shared
# needs: curl curl
# needs: openssl openssl
# needs: python3 python3
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=deploy/toolchain.sh
home=$PWD && . deploy/toolchain.sh && provide_toolchain no
require_test_host
unpack_debian "$STOKER_CACHE/tinyproxy" tinyproxy-bin
isolate "$@"
# shellcheck source=tests/system/fixture/waits.sh
. tests/system/fixture/waits.sh
repository=$PWD work=$(mktemp -d)
clean_up() {
  if [[ -n ${controller:-} ]] && kill "$controller"; then wait "$controller" || true; fi
  rm -rf "$work"
}
on_exit clean_up
cd "$work"
export HOME=$work PYTHONPATH=$repository/python
stoker() { "$repository/stoker" "$@"; }
tunnels() { grep -c "CONNECT $1" proxy.log || true; }

# Fails unless the command prints the text and opens a tunnel: proxied TEXT COMMAND...
proxied() {
  local before
  before=$(tunnels cluster.test)
  [[ $("${@:2}") = *"$1"* ]] || fail "${*:2} did not print $1"
  (($(tunnels cluster.test) > before)) || fail "${*:2} did not use the proxy"
}

ip address add 192.0.2.1/32 dev lo
echo '127.0.0.1 localhost cluster.test outside.test' >hosts
printf '%s\n' 'Port 3128' 'Listen 127.0.0.1' 'BasicAuth ada s3cret' 'LogLevel Connect' >proxy.conf
unshare --mount sh -c "mount --bind hosts /etc/hosts && exec $STOKER_CACHE/tinyproxy/usr/bin/tinyproxy -d -c proxy.conf" >proxy.log &
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=outside.test -addext subjectAltName=DNS:outside.test \
  -keyout outside.key -out outside.pem 2>/dev/null
"$JAVA_HOME/bin/keytool" -importcert -noprompt -file outside.pem -keystore trusted.p12 -storepass public 2>/dev/null
python3 "$repository/tests/system/proxy/outside.py" >outside.log &
export HTTPS_PROXY=http://ada:s3cret@127.0.0.1:3128 HTTP_PROXY=http://ada:s3cret@127.0.0.1:3128
JAVA_TOOL_OPTIONS="-Djavax.net.ssl.trustStore=$work/trusted.p12 -Djavax.net.ssl.trustStorePassword=public" \
  "$repository/stoker" up --data-dir data --http 0.0.0.0:8000 --gpus 1 --notify-hosts outside.test,outside.test:80 \
  --oidc-issuer https://outside.test >up.log 2>&1 &
controller=$!
await "the controller" grep -q 'Stoker is up' up.log
stoker certs export-ca --data-dir data >ca.pem
export STOKER_SERVER=https://cluster.test:8000 STOKER_CA=$work/ca.pem STOKER_TOKEN_FILE=$work/data/token

echo "requests, uploads, streams and tunnels"
mkdir code && echo uploaded >code/file
proxied uploaded stoker run --upload code -- cat file
job=$(stoker submit --parsable - <<<'{run: sleep 600}')
await "the job's start" stoker exec "$job" -- true
proxied entered stoker exec "$job" -- echo entered
if has_tool ssh; then proxied signed-in stoker ssh "$job" -- echo signed-in; fi
proxied uploaded python3 -c 'import stoker; print(*stoker.Client().submit(run="cat file", upload="code").logs(follow=True))'
proxied RUNNING stoker compat slurm -- squeue -l

echo "sign-in and webhooks"
curl -fsS --noproxy '*' -k -X POST https://127.0.0.1:8000/api/v1/oidc/device-codes | grep -q ABCD || fail "no device code"
token=$(printf %s '{"alg":"RS256"}' | base64).$(printf %s '{"iss":"https://outside.test"} ' | base64 | tr -d =).AAAA
curl -sS --noproxy '*' -k -H "Authorization: Bearer $token" https://127.0.0.1:8000/api/v1/jobs >/dev/null
await "the issuer's keys" grep -q 'GET /keys' outside.log
for scheme in https http; do
  stoker submit - <<<"{run: 'true', notify: {webhook: '$scheme://outside.test/$scheme'}}" >/dev/null
  await "the webhook over $scheme" grep -q "POST /$scheme signed" outside.log
done
! grep -q 'elsewhere\|password' outside.log || fail "a redirect was followed, or the proxy's password passed on"

echo "direct connections"
before=$(tunnels '')
STOKER_SERVER=https://127.0.0.1:8000 stoker jobs >/dev/null
direct=https://192.0.2.1:8000
export STOKER_SERVER=$direct
python=(python3 -c 'import stoker; stoker.Client().job(1)')
NO_PROXY=192.0.2.0/24 stoker jobs >/dev/null
STOKER_API=$direct STOKER_SERVER='' stoker jobs >/dev/null
STOKER_API=$direct STOKER_SERVER='' "${python[@]}"
NO_PROXY=192.0.2.0/24 "${python[@]}"
NO_PROXY=192.0.2.0/24 stoker compat slurm -- squeue >/dev/null
(($(tunnels '') == before)) || fail "a direct connection went through the proxy"

echo "a failure of the proxy is final"
refused() {
  if "$@" >refused.log 2>&1; then fail "$* went around $HTTPS_PROXY"; fi
  grep -q 'add 192.0.2.1 to NO_PROXY' refused.log || fail "$* does not name NO_PROXY: $(<refused.log)"
}
# The script has stored its route, which the other password does not change.
stoker compat slurm -- squeue >/dev/null
# Refusing, dead, and of another kind.
for HTTPS_PROXY in ada:wrong@127.0.0.1:3128 127.0.0.1:1 socks5://127.0.0.1:1; do
  refused stoker jobs
  refused stoker compat slurm -- squeue
  refused python3 -c 'import stoker; stoker.Client(retry_for=0).job(1)'
done
HTTPS_PROXY=ada:s3cret-not@127.0.0.1:3128 stoker jobs --server https://cluster.test:8000 2>&1 | tee refused.log || true
grep -q 'the proxy 127.0.0.1:3128 of HTTPS_PROXY: status 40' refused.log || fail "the error does not name the proxy"
! grep -rIl s3cret refused.log up.log .local/state || fail "the proxy's password was written down"
