#!/bin/bash
# Times everyday commands and small tasks on Stoker, a tuned Slurm and Nomad, and prints a Markdown table.
# usage: bench/everyday.sh [--quick] [--systems LIST] [--rows LIST] [--older ARCHIVE] [--runs N]     --help explains them
#
# Needs root, rsync and the libraries that tests/system/slurm.sh names. STOKER_ARCHIVE replaces this checkout's archive.
set -euo pipefail
called_from=$PWD
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../tests/system/lib.sh"
everyday() { env -C "$called_from" python3 -B "$PWD/bench/everyday/compare.py" "$@"; }

[[ " $* " != *" --help "* ]] || { everyday --help; exit; }
systems=$(everyday --print-systems "$@")
require_test_host
require rsync
export NOMAD_FILES=$STOKER_CACHE/nomad-env
[[ $systems != *slurm* ]] || { require munged && unpack_slurm; }
[[ $systems != *nomad* ]] || conda_environment "$NOMAD_FILES" nomad
[[ $systems != *stoker* ]] || STOKER_ARCHIVE=${STOKER_ARCHIVE:-$(.ci/build --package)}
export STOKER_ARCHIVE
everyday "$@"
