#!/bin/bash
# Measures the headline figures of RESULTS.md three times each with its peer, and prints the machine and the results.
# Run it as root on an idle machine. Each script's first lines say what its peer needs.
# usage: bench/headline.sh [everyday|backfill|gateway|files|simulator|kubernetes]...
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
all=(everyday backfill gateway files simulator kubernetes) runs=3
(($#)) || set -- "${all[@]}"
for figure in "$@"; do
  [[ " ${all[*]} " = *" $figure "* ]] || { echo "headline: expected one of ${all[*]}; found $figure" >&2; exit 2; }
done

measure() {
  case $1 in
    everyday) bench/everyday.sh --runs "$runs" ;;
    backfill) bench/slurm-backfill.sh 500 500 ;;
    gateway) ./stoker bench gateway --set rounds=2 --set streams=200 ;;
    files) STOKER_HEAP=128m bench/files.sh 1024 2 ;;
    simulator) bench/simpy-queue.py ;;
    kubernetes)
      PATH=$(tests/system/kubernetes/tools):$PATH ./stoker bench kubernetes --set schedulers=plain,direct,tls \
        --set waiting=0 --set gangSize=0 --set gangs=0
      ;;
  esac
}

./stoker version --client || exit
echo "$(nproc) cores of $(sed -n '/^model name/{s/.*: //p;q}' /proc/cpuinfo)"
status=0
for figure in "$@"; do
  printf '\n== %s (load average %s)\n' "$figure" "$(cut -d' ' -f1 /proc/loadavg)"
  for ((run = 0; run < runs; run++)); do
    measure "$figure" || { echo "FAILED $figure"; status=1; }
    # That script repeats itself, and prints the medians.
    [[ $figure != everyday ]] || break
  done
done
exit "$status"
