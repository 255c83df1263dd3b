#!/bin/bash
# Installs Stoker as users do, from the archive and from a clone, and restarts it under running jobs.
# usage: tests/system/package.sh [archive | clone]      both without an argument
# STOKER_ARCHIVE names an archive of `./stoker package` to use instead of packing one.
# piece: archive 120s shared archive
# piece: clone 240s shared clone
# reads: *.md docs
# needs: zip zip
# needs: git git
# needs: jq jq
# needs: curl curl
# needs: nginx nginx-light
# needs: torchrun python3-torch
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
[[ $* =~ ^(archive|clone|)$ ]] || { echo "package: expected archive or clone, found $*" >&2; exit 2; }
repository=$PWD
# shellcheck source=tests/system/package/suite.sh
. tests/system/package/suite.sh
home=$repository
# shellcheck source=deploy/toolchain.sh
. deploy/toolchain.sh
jdk=$(find_jdk)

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
run: [torchrun, "$repository/tests/system/package/train.py", "$cluster/job"]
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

check_archive() {
  section "archive"
  unpack_archive
  (($(stat -c %s "$archive") <= 103000000)) || fail "$archive is larger than 103 million bytes"
  [[ $(tar -tzf "$archive" | cut -d/ -f1 | uniq) =~ ^stoker-[0-9.]+$ ]] || fail "$archive does not hold one folder stoker-VERSION"
  native=$("$jdk/bin/jar" -tf "$installed"/current/lib/ratis-thirdparty-misc-*.jar | grep '^META-INF/native/.')
  [[ $(grep -c '\.so$' <<<"$native") = 2 && $(wc -l <<<"$native") = 2 ]] ||
    fail "expected Ratis' TLS and epoll libraries for this platform only, found: $native"
  stoker=$installed/bin/stoker
  while IFS=: read -r page link; do
    [[ -e ${page%/*}/${link#](} ]] || fail "$page links to ${link#](}, which the archive lacks"
  done <<<"$(grep -roE --include='*.md' '\]\([^)#:]+[)#]' "$installed" --exclude-dir=builds | sed 's/.$//')"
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
}

check_clone() {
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
    lacks "the checkout of another user: needs root"
  fi
}

[[ ${1:-} = clone ]] || check_archive
if [[ ${1:-} != archive ]]; then
  git rev-parse -q --verify HEAD >/dev/null 2>&1 || unavailable "the clone: this is no git repository"
  check_clone
fi
section "done"
