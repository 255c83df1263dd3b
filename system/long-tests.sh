#!/bin/bash
# The JUnit tests that have a nightly size: the bug bank, thousands of seeds, and simulations of whole traces.
# tier: nightly
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2
classes=$(grep -rl --include='*.java' 'stoker\.nightly' ./*/src/test | sed 's|.*/||; s|\.java$||' | paste -sd,)
exec .ci/test -Dfast -Dstoker.nightly=true -Dtest.timeout=4h "-Dtest=$classes" -Dsurefire.failIfNoSpecifiedTests=false test
