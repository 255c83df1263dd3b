#!/bin/bash
# deploy/compose.yaml without Grafana, under podman-compose. Runs on tests/system/test-host, which reaches no registry:
# a Debian root file system stands in for Debian's image, and the same with Debian's Prometheus for that of Prometheus.
# usage: tests/system/test-host tests/system/monitoring/compose.sh DEBIAN_TAR
set -euo pipefail
. tests/system/monitoring/lib.sh
work=${TEST_HOST:?run this on tests/system/test-host}
compose() { podman-compose -p stoker -f deploy/compose.yaml "$@" >>"$work/compose.out" 2>&1; }
controller() { podman exec stoker_controller_1 "$@"; }
explain() {
  for name in $(podman ps -a --format '{{.Names}}'); do podman logs -f "$name" >"$work/$name.out" 2>&1 & done
  keep_failure 1
}
trap '(($? == 0)) || explain' EXIT

base=$(sed -n 's/^ARG BASE=//p' deploy/Containerfile)
podman import -q --change ENV=PATH=/usr/local/bin:/usr/sbin:/usr/bin "$1" "$base" >/dev/null
mkdir "$work/prometheus" && cp "$(command -v prometheus)" "$work/prometheus/"
printf 'FROM %s\nCOPY prometheus /usr/bin/\nRUN install -d -o nobody /prometheus\nUSER nobody\n' "$base" \
  >"$work/prometheus/Containerfile"
build=(podman build -q --pull-never --layers=false --network none)
"${build[@]}" -t "$(sed -n 's/^ *image: \(.*prometheus.*\)/\1/p' deploy/compose.yaml)" "$work/prometheus" >/dev/null
"${build[@]}" -t localhost/stoker -f deploy/Containerfile . >/dev/null

secret() { cat "$(podman volume inspect --format '{{.Mountpoint}}' "stoker_$1-secrets")/$2"; }
is() { # is VALUE QUERY
  curl -sf -m 20 -u "admin:$(secret monitoring password)" --data-urlencode "query=$2" \
    http://127.0.0.1:9090/api/v1/query | grep -F ",\"$1\"]"
}
ready() { is "$1" 'sum(stoker_agent_registered)' && is "$1" 'sum(stoker_nodes{state="up"})'; }

began=$SECONDS
compose up -d controller agent prometheus
await "Prometheus sees the controller and two agents" ready 2
echo "ready after $((SECONDS - began)) s, at load $(cut -d' ' -f1 /proc/loadavg)"

secret monitoring ca.pem >"$work/ca.pem"
address=$(podman inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' stoker_agent_1)
agent=(--cacert "$work/ca.pem" --resolve "node.stoker.invalid:8004:$address" https://node.stoker.invalid:8004/metrics)
answers 401 --cacert "$work/ca.pem" https://localhost:8000/metrics || fail "the API needs no token"
answers 401 --cacert "$work/ca.pem" https://localhost:8003/v1/models || fail "the gateway needs no token"
answers 401 http://127.0.0.1:9090/api/v1/targets || fail "Prometheus needs no password"
answers 401 "${agent[@]}" || fail "an agent's metrics need no token"
answers 403 --cacert "$work/ca.pem" -H "Authorization: Bearer $(secret monitoring token)" -X POST \
  https://localhost:8000/api/v1/jobs || fail "the token of Prometheus may submit"
echo "ok: every port asks for credentials"

# shellcheck disable=SC2016 # The job expands it.
controller stoker run --gpus 1 --workdir /tmp -- sh -c \
  'echo kept >$STOKER_OUTPUT_DIR/result; test -r /secrets/agents -o -r /var/lib/stoker/$STOKER_NODE/keys/node/joined-with || echo "confined $(id -u)"' >"$work/job" 2>&1 || true
grep -q 'confined 20000' "$work/job" || fail "a job under its allotted id, without the secrets: $(cat "$work/job")"
echo "ok: a job runs as its own user, and cannot read the secrets"

token=$(secret monitoring token)
compose down -t 5
AGENTS=3 compose up -d controller agent prometheus
# The series of the earlier agents stay for five minutes, and only a bare selector has the time of its sample.
await "three agents after down and up" is 3 \
  'count(time() - timestamp(stoker_agent_registered) < 20 and stoker_agent_registered == 1)'
[[ $(secret monitoring token) = "$token" ]] || fail "the secrets changed"
jobs=$(controller stoker jobs --all -o json)
grep -q confined <<<"$jobs" || fail "the job is gone: $jobs"
await "the job's result" controller stoker cp 1:result /tmp
[[ $(controller cat /tmp/result) = kept ]] || fail "the job's result has changed"
echo "ok: jobs, results and secrets outlast the containers"
