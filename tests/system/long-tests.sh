#!/bin/bash
# The JUnit tests marked @Large: more seeds, and simulations of whole traces.
# usage: tests/system/long-tests.sh [MODULE...]
# piece: simulator 100s shared simulator
# piece: bench 40s shared bench
# piece: others 220s shared chaos dist
# reads: */src/test/java
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
isolate "$@"
run_tagged large "$@"
