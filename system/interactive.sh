#!/bin/bash
# Shells, standard input and ports of jobs at a real terminal, through a leader and a follower.
# needs: python3 python3
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
exec python3 system/interactive/check.py "${STOKER_LAUNCHER:-$PWD/stoker}"
