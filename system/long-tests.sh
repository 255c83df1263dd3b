#!/bin/bash
# The JUnit tests marked @Large: more seeds, and simulations of whole traces.
# usage: system/long-tests.sh [MODULE...]
# piece: simulator 300s shared simulator
# piece: bench 300s shared bench
# piece: others 300s shared chaos dist
# covers: scheduler simulator chaos
set -uo pipefail
# shellcheck source=system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
isolate "$@"
run_tagged large "$@"
