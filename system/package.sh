#!/bin/bash
# Installs Stoker as users do, from the archive and from a clone, and restarts and upgrades it under running jobs.
# tier: system nightly
# needs: zip zip
# needs: git git
# needs: jq jq
# needs: curl curl
# needs: nginx nginx-light
# needs: torchrun python3-torch
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
repository=$PWD
previous_release=c0a9fa77
for tool in jq curl; do
  command -v "$tool" >/dev/null || { echo "skipped: no $tool"; exit 77; }
done
work=$(mktemp -d)
chmod 755 "$work"
# shellcheck source=system/package/cluster.sh
. system/package/cluster.sh
home=$repository
# shellcheck source=deploy/toolchain.sh
. deploy/toolchain.sh
jdk=$(find_jdk)

clean_up() {
  local folder
  for folder in "$work"/*/job; do [[ ! -d $folder ]] || touch "$folder/stop"; done
  kill "${pids[@]}" 2>/dev/null || true
  wait
  rm -rf "$work"
}
trap clean_up EXIT
section() { echo "-- $* (at $SECONDS s)"; }

# Every program of the system but Java's and Maven's.
bare_path=$work/path
mkdir "$bare_path"
find /usr/bin/ /bin/ -maxdepth 1 ! -type d ! -name 'java*' ! -name 'mvn*' -exec ln -sf -t "$bare_path" {} +

start_cluster() {
  start_controller
  start_agent n1
  start_agent n2
  await_both_nodes
}

ranks_make_progress() {
  rm -f "$cluster"/job/step.*
  await "a training step of both ranks" test -e "$cluster/job/step.0" -a -e "$cluster/job/step.1"
}

torchrun_outlives_restarts() {
  local job name
  if [[ ! -x $bare_path/torchrun ]]; then
    echo "skipped: restarts under a torchrun job: no torchrun (Debian package python3-torch)"
    return
  fi
  mkdir "$cluster/job"
  # Debian 12's torchrun needs the PET_ variables: docs/reference/environment.md.
  cat >"$cluster/train.yaml" <<YAML
name: train
workers: 2
gpus: 1
run: [torchrun, "$repository/system/package/train.py", "$cluster/job"]
env: {PET_REDIRECTS: "1", PET_TEE: "1", PET_LOG_DIR: torchrun-logs}
YAML
  job=$(cli submit --parsable "$cluster/train.yaml")
  ranks_make_progress
  stop controller
  start_controller
  await_both_nodes
  ranks_make_progress
  for name in n1 n2; do
    stop "$name"
    start_agent "$name"
    await_both_nodes
    ranks_make_progress
  done
  touch "$cluster/job/stop"
  await "job $job to complete in its first attempt" job_is "$job" "COMPLETED 1"
  [[ $(cut -d' ' -f2 "$cluster"/job/starts.* | sort | xargs) = "n1 n2" ]] ||
    fail "expected one process on each node, found: $(cat "$cluster"/job/starts.*)"
}

through_proxy() {
  curl -s -o /dev/null -w '%{http_code}' -H "Host: stoker.example.org:$proxy" -H "Origin: $1" \
    -H "Authorization: Bearer $(<"$cluster/controller/token")" -X POST "http://127.0.0.1:$proxy/api/v1/sessions/links"
}

reverse_proxy_works() {
  if ! command -v nginx >/dev/null; then
    echo "skipped: the reverse proxy: no nginx (Debian package nginx-light)"
    return
  fi
  cat >"$cluster/nginx.conf" <<CONF
daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off;
  client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
  server {
    listen 127.0.0.1:$proxy;
    location / {
      proxy_pass https://127.0.0.1:$http;
      proxy_set_header Host \$host;
      proxy_http_version 1.1;
      proxy_ssl_protocols TLSv1.3;
      proxy_ssl_verify on;
      proxy_ssl_name head.example.org;
      proxy_ssl_trusted_certificate $cluster/controller/ca/ca.pem;
    }
  }
}
CONF
  nginx -p "$cluster" -e "$cluster/nginx.out" -c "$cluster/nginx.conf" &
  pids[nginx]=$!
  await "a change through the proxy" prints 20 through_proxy "http://stoker.example.org:$proxy"
  expect 403 through_proxy http://other.example.org
  stop nginx
}

section "archive"
archive=$(./stoker package | grep '\.tar\.gz$')
(($(stat -c %s "$archive") <= 110000000)) || fail "$archive is larger than 110 million bytes"
mkdir "$work/unpacked"
tar -xzf "$archive" -C "$work/unpacked"
mv "$work"/unpacked/stoker-* "$work/installed here"
installed=$work/installed\ here
stoker=$installed/bin/stoker
while IFS=: read -r page link; do
  [[ -e ${page%/*}/${link#](} ]] || fail "$page links to ${link#](}, which the archive lacks"
done < <(grep -roE --include='*.md' '\]\([^)#:]+[)#]' "$installed" --exclude-dir=builds | sed 's/.$//')
if git rev-parse -q --verify HEAD >/dev/null 2>&1; then
  "$stoker" --version | grep -qE ', commit [0-9a-f]{8}' || fail "--version names no commit"
fi
example=$installed/examples/custom-executor/src/main
"$jdk/bin/javac" -d "$work/classes" -cp "$installed/current/lib/*" "$example"/java/io/stoker/examples/*.java
"$jdk/bin/jar" -cf "$installed/plugins/primes.jar" -C "$work/classes" . -C "$example/resources" .

new_cluster archive
next_port && proxy=$port
grep -Ev '^(dataDir|signInSocket)' "$installed/config/controller.yaml" >"$cluster/controller.yaml"
controller_flags=(--config "$cluster/controller.yaml" --certificate-names head.example.org
  --public-url "http://stoker.example.org:$proxy")
start_cluster
! grep -qaE 'jmh|stoker-bench' "/proc/${pids[controller]}/cmdline" "/proc/${pids[n1]}/cmdline" ||
  fail "a daemon has benchmarks on its class path"
expect easy cli policy
expect placement cli bench
reverse_proxy_works
expect "cannot be used" cli controller --data-dir "$cluster/second"

section "the archive unpacked over the running installation"
tar -xzf "$archive" -C "$installed" --strip-components=1
expect 42 cli run --gpus 1 -- expr 40 + 2
echo 'workload: {executor: primes, limit: 100}' >"$cluster/primes.yaml"
expect "25 primes below 100" cli submit --follow "$cluster/primes.yaml"
cli compat slurm --install "$cluster/slurm" >/dev/null
expect n2 "${environment[@]}" "$cluster/slurm/sinfo" -N

section "restarts under torchrun, from the archive"
torchrun_outlives_restarts
stop_cluster

if [[ -v STOKER_SHORT ]]; then
  echo "skipped: the clone and the upgrade: needs ./verify --nightly"
  exit 0
fi
if ! git rev-parse -q --verify HEAD >/dev/null 2>&1; then
  echo "skipped: the clone and the upgrade: this is no git repository"
  exit 0
fi

section "a clone of the last commit, moved after its build"
git clone -q "file://$repository" "$work/my tools/cloned"
STOKER_TRAIN=no "$work/my tools/cloned/stoker" version --client
mv "$work/my tools/cloned" "$work/my tools/stoker"
stoker=$work/my\ tools/stoker/stoker
new_cluster clone
start_cluster
torchrun_outlives_restarts
stop_cluster
touch "$work/my tools/stoker/model/pom.xml"
if ((EUID == 0)); then
  expect "(Java " setpriv --reuid 65534 --regid 65534 --clear-groups "${environment[@]}" "$stoker" version --client
else
  echo "skipped: the checkout of another user: needs root"
fi

if ! git cat-file -e "$previous_release^{commit}" 2>/dev/null; then
  echo "skipped: the upgrade: the history lacks commit $previous_release"
  exit 0
fi
section "upgrade from $previous_release"
mkdir "$work/previous"
git archive "$previous_release" | tar -x -C "$work/previous"
stoker=$work/previous/stoker
STOKER_TRAIN=no "$stoker" version --client
# The previous release stops its workers when a restart outlasts the lease: docs/operate/backup-and-upgrade.md.
STOKER_LEASE=5m new_cluster upgrade
mkdir "$cluster/job"
start_cluster
completed=$(cli submit --parsable --wait --gpus 1 -- echo from before the upgrade)
printf '%s\n' 'held: true' 'gpus: 1' 'run: "true"' >"$cluster/held.yaml"
held=$(cli submit --parsable "$cluster/held.yaml")
# shellcheck disable=SC2016 # The job's shell expands them.
running=$(cli submit --parsable --gpus 1 -- sh -c \
  'echo $$ >>"$0/starts"; while [ -d "$0" ] && [ ! -e "$0/stop" ]; do sleep 0.2; done' "$cluster/job")
await "the running job" test -s "$cluster/job/starts"
stoker=$installed/bin/stoker
stop controller
start_controller
for name in n1 n2; do
  stop "$name"
  start_agent "$name"
done
await_both_nodes
job_is "$completed" "COMPLETED 1" || fail "job $completed is no longer completed"
await "the stored log" prints "from before the upgrade" cli logs "$completed"
cli release "$held" >/dev/null
await "the held job to complete" job_is "$held" "COMPLETED 1"
kill -0 "$(<"$cluster/job/starts")" || fail "the running job lost its process"
touch "$cluster/job/stop"
await "the running job to complete in its first attempt" job_is "$running" "COMPLETED 1"

section "the previous command line against the new controller"
stoker=$work/previous/stoker
expect 42 cli run --gpus 1 -- expr 40 + 2
expect COMPLETED cli job "$completed"
expect n2 cli nodes
expect "weight 3" cli queue create upgraded --weight 3
expect ready cli status
stop_cluster
section "done"
