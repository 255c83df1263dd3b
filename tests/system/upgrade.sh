#!/bin/bash
# Upgrades a cluster of an earlier release to the archive, under running jobs: from 0.5.0 one daemon at a time, from
# older releases all together.
# usage: tests/system/upgrade.sh [COMMIT | back]      from a release, or back to the previous one; else all of these
# The builds of these releases are kept in STOKER_CACHE.
# STOKER_ARCHIVE names an archive of `./stoker package` to use instead of packing one.
# piece: 0.5.0 120s shared bb946165
# piece: back 480s shared back
# piece: 0.4.0 180s shared e6b3e274
# piece: 0.3.0 120s shared c1322a97
# piece: 0.2.0 120s shared fa66967b
# piece: 0.1.0 120s shared c0a9fa77
# needs: zip zip
# needs: git git
# needs: jq jq
# needs: pgrep procps
# needs: curl curl
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
first_release=c0a9fa77
releases=(bb946165 e6b3e274 c1322a97 fa66967b "$first_release")
builds=$STOKER_CACHE/releases
newest_release=${releases[0]}
previous_release=$newest_release
case ${1:-} in
  "") ;;
  back) releases=("$previous_release") ;;
  *) releases=("$@") previous_release="" ;;
esac

# Builds in place, because a build of 0.1.0 cannot be moved.
build_release() (
  flock 9
  [[ ! -e $builds/$1/built ]] || exit 0
  rm -rf "${builds:?}/$1"
  mkdir "$builds/$1"
  git archive "$1" | tar -xm -C "$builds/$1"
  home=$PWD
  # shellcheck source=deploy/toolchain.sh
  . deploy/toolchain.sh
  provide_toolchain yes
  STOKER_TRAIN=no "$builds/$1/stoker" version --client
  touch "$builds/$1/built"
) 9>"$builds/$1.lock"

pack_release() (
  flock 9
  [[ ! -e $builds/$1/packed ]] || exit 0
  home=$PWD
  # shellcheck source=deploy/toolchain.sh
  . deploy/toolchain.sh
  provide_toolchain yes
  STOKER_TRAIN=no "$builds/$1/stoker" package >/dev/null
  touch "$builds/$1/packed"
) 9>"$builds/$1.lock"

mkdir -p "$builds"
for i in "${!releases[@]}"; do
  commit=$(git rev-parse -q --verify "${releases[i]}^{commit}" 2>/dev/null) ||
    unavailable "the history lacks commit ${releases[i]}"
  releases[i]=${commit:0:8}
  build_release "${releases[i]}"
done
[[ -z $previous_release ]] || pack_release "$previous_release"

# shellcheck source=tests/system/package/suite.sh
. tests/system/package/suite.sh
# shellcheck source=tests/system/package/way-back.sh
. tests/system/package/way-back.sh

# Starts a gang with a worker on each node, which runs until the file `stop` exists.
start_gang() {
  mkdir "$cluster/job"
  cat >"$cluster/gang.yaml" <<YAML
workers: 2
gpus: 1
workdir: $cluster/job
run: [sh, -c, 'echo \$\$ >>starts; while [ -e starts ] && [ ! -e stop ]; do sleep 0.2; done; echo rank \$RANK ends']
YAML
  running=$(cli submit --parsable "$cluster/gang.yaml")
  await "both workers" awk 'END { exit NR != 2 }' "$cluster/job/starts"
}

# Runs a job that writes an output on n1, and prepares a reader for each node.
leave_outputs() {
  local writer node
  printf '%s\n' 'nodeSelector: {hostname: n1}' "run: echo kept on n1 >\$STOKER_OUTPUT_DIR/word" >"$cluster/writer.yaml"
  writer=$(cli submit --parsable --wait "$cluster/writer.yaml")
  for node in n1 n2; do
    printf '%s\n' "nodeSelector: {hostname: $node}" "dependencies: afterok:$writer" "run: cat \$STOKER_INPUT_DIR/word" \
      >"$cluster/reader-$node.yaml"
  done
}

# The nodes take new work beside the gang, whose workers keep their processes.
cluster_works() {
  local pid
  await_both_nodes
  expect 42 cli run --workers 2 --cpus 0.1 --gpus 0 -- expr 40 + 2
  while read -r pid; do kill -0 "$pid" || fail "a worker lost its process"; done <"$cluster/job/starts"
  job_is "$running" "RUNNING 1" || fail "job $running no longer runs its first attempt"
}

# An upgraded cluster keeps the policies with which its release began.
keeps_policies_of() {
  local policy policies=(lostAfter=2m privateShm=true userShare=on probation=on backfill=easy)
  case $1 in
    c1322a97 | fa66967b | "$first_release") policies=(lostAfter=0s privateShm=false userShare=off probation=off) ;;
  esac
  for policy in "${policies[@]}"; do expect "$policy" cli policy -o name; done
}

one_at_a_time() {
  local name
  section "the new command line against the previous controller"
  stoker=$installed/bin/stoker
  expect n2 cli nodes
  expect n2 cli gpus
  expect PENDING cli jobs --state PENDING
  expect 42 cli run --gpus 0 --cpus 0.1 -- expr 40 + 2

  section "the new controller with the previous agents"
  restart controller
  await_new_level
  cluster_works
  for name in n1 n2; do
    section "the new agent on $name"
    restart "$name"
    cluster_works
  done
}

all_together() {
  local name
  section "all daemons stop, and start with the new release"
  for name in n1 n2 "${members[@]}" controller; do stop "$name"; done
  stoker=$installed/bin/stoker
  for name in "${members[@]}"; do launch_member "$name"; done
  start_controller
  await_new_level
  start_agent n1
  start_agent n2
  cluster_works
}

upgrade_from() {
  local previous=$builds/$1/stoker lease="" completed held name members=()
  section "upgrade from $1"
  stoker=$previous
  # 0.1.0 stops its workers when a restart outlasts the lease.
  [[ $1 != "$first_release" ]] || lease=5m
  STOKER_LEASE=$lease new_cluster "$1"
  environment+=(STOKER_JAVA_OPTS=-XX:TieredStopAtLevel=1) # Many short starts.
  start_cluster
  # One release stands for the clusters with several controllers.
  [[ $1 != e6b3e274 ]] || members=(c2 c3)
  for name in "${members[@]}"; do start_member "$name"; done
  completed=$(cli submit --parsable --wait --gpus 1 -- echo from before the upgrade)
  printf '%s\n' 'held: true' 'gpus: 1' 'run: "true"' >"$cluster/held.yaml"
  held=$(cli submit --parsable "$cluster/held.yaml")
  [[ $1 != "$newest_release" ]] || leave_outputs
  start_gang

  if [[ $1 = "$newest_release" ]]; then one_at_a_time; else all_together; fi
  keeps_policies_of "$1"
  job_is "$completed" "COMPLETED 1" || fail "job $completed is no longer completed"
  await "the stored log" prints "from before the upgrade" cli logs "$completed"
  cli release "$held" >/dev/null
  touch "$cluster/job/stop"
  await "the gang to complete in its first attempt" job_is "$running" "COMPLETED 1"
  expect "rank 1 ends" cli logs "$running"
  await "the held job to complete" job_is "$held" "COMPLETED 1"

  if [[ $1 = "$newest_release" ]]; then
    section "the previous release's outputs as an input, in place and as a copy"
    for name in n1 n2; do
      expect "kept on n1" cli submit --follow "$cluster/reader-$name.yaml"
    done

    section "the previous command line against the new controller"
    stoker=$previous
    expect 42 cli run --gpus 1 -- expr 40 + 2
    expect COMPLETED cli job "$completed"
    expect n2 cli nodes
    expect "weight 3" cli queue create upgraded --weight 3
    expect ready cli status
    stoker=$installed/bin/stoker
  fi

  section "the journals, whose old part is set aside"
  for name in "${!pids[@]}"; do stop "$name"; done
  for name in controller "${members[@]}"; do
    expect "from the snapshot" cli replay "$cluster/$name"
    cli replay "$cluster/$name" >/dev/null
    expect "from the start" cli replay "$cluster/$name"/journal/*/before-upgrade
  done
}

level=$(grep -oP 'int \w+ = \K\d+' model/src/main/java/io/stoker/model/level/FeatureLevel.java | sort -n | tail -n 1)
unpack_archive
[[ ${1:-} != back ]] || releases=()
for release in "${releases[@]}"; do upgrade_from "$release"; done
[[ -z $previous_release ]] || return_to "$previous_release"
section "done"
