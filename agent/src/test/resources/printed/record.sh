#!/bin/bash
# Records the logs that RecordedLogsTest reads, in the environments that tests/system/pytorch.sh installs.
# usage: record.sh FOLDER_OF_THE_ENVIRONMENTS [LOG...]     all logs without a name
set -euo pipefail
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")") environments=$(realpath "$1") wanted=" ${*:2} "
scripts=$(realpath "$here/../../../../../python/tests/scripts")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# A bar is drawn at most every 0.1 s.
export PAUSE=0.11 PYTHONUNBUFFERED=1 HF_HUB_OFFLINE=1 OMP_NUM_THREADS=1 PYTHONDONTWRITEBYTECODE=1

# record LOG ENVIRONMENT SCRIPT [ARGUMENT]
record() {
  [[ $wanted = "  " || $wanted = *" $1 "* ]] || return 0
  mkdir "$work/$1" && cd "$work/$1"
  HOME=$PWD "$environments/$2-env/bin/python" "$scripts/$3" "${@:4}" 2>&1 |
    sed "s|$environments|/opt|g; s|$scripts|/job|g; s|$PWD|/job|g; s|$HOSTNAME|node|g" >"$here/$1.txt"
}

record transformers-4 transformers-4 printing_trainer.py bars
record transformers-4-lines transformers-4 printing_trainer.py lines
WITH_DATASETS=yes record transformers-5 libraries printing_trainer.py bars
record transformers-5-lines pytorch printing_trainer.py lines
# Lightning draws its bars with Rich where that is installed.
record lightning-tqdm transformers-4 printing_lightning.py
record lightning-rich pytorch printing_lightning.py
PYTHONPATH=$environments/deepspeed-env/lib/python3.12/site-packages RANK=0 LOCAL_RANK=0 WORLD_SIZE=1 \
  MASTER_ADDR=127.0.0.1 MASTER_PORT=29517 GLOO_SOCKET_IFNAME=lo record deepspeed libraries printing_trainer.py deepspeed
