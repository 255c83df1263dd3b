#!/bin/bash
# Measures the headline figures of RESULTS.md, each with its peer, and prints the machine and the results.
# Run it on an idle machine. `steps` and `training` are suites, which need a test host (docs/develop/testing.md).
# usage: bench/headline.sh [submissions|gang|failover|dead-node|training|steps|gateway|month|replay]...
# STOKER_OLDER names the launcher of an earlier release, the peer of `submissions` and `gang`.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
all=(submissions gang failover dead-node training steps gateway month replay)
(($#)) || set -- "${all[@]}"
for figure in "$@"; do
  [[ " ${all[*]} " = *" $figure "* ]] || { echo "headline: expected one of ${all[*]}; found $figure" >&2; exit 2; }
done

beside_older() {
  ./stoker bench "$@" || return
  if [[ -z ${STOKER_OLDER:-} ]]; then
    echo "skipped the peer: STOKER_OLDER is not set"
  else
    "$STOKER_OLDER" version --client && ./stoker bench "$@" --set "stoker=$STOKER_OLDER"
  fi
}

measure() {
  local TIMEFORMAT='CPU seconds: %U user, %S system'
  case $1 in
    submissions) beside_older realistic-live --set mix=tenants --set seconds=30 ;;
    gang) beside_older big-gang ;;
    failover) ./stoker bench failover --set kills=8 --set perSecond=200 ;;
    dead-node) bench/dead-node.sh ;;
    training) tests/system/pytorch.sh failover_rescue_times ;;
    steps) tests/system/slurm.sh steps ;;
    gateway) ./stoker bench gateway ;;
    month) time ./stoker simulate examples/experiments/month-100k.yaml ;;
    replay) ./stoker simulate examples/experiments/kth.yaml ;;
  esac
}

./stoker version --client || exit
echo "$(nproc) cores of $(sed -n '/^model name/{s/.*: //p;q}' /proc/cpuinfo)"
status=0
for figure in "$@"; do
  printf '\n== %s (load average %s)\n' "$figure" "$(cut -d' ' -f1 /proc/loadavg)"
  measure "$figure" || { echo "FAILED $figure"; status=1; }
done
exit "$status"
