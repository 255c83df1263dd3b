#!/bin/bash
# Plain `mvn verify` on a copy of the sources: Maven alone compiles, and runs the quick tests with Surefire and Failsafe.
# usage: tests/system/maven.sh [arguments for Maven, such as -pl model -am]
# piece: all 1000s alone
# covers: *pom.xml .mvn tests/testing/jvm.args
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
home=$PWD
# shellcheck source=deploy/toolchain.sh
. deploy/toolchain.sh
provide_toolchain no

# In the checkout, a test could pass on files that only .ci/build makes.
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
chmod a+rx "$copy"
tar -c --exclude={target,./.git,./.toolchain,./traces} . | tar -x -C "$copy"
cd "$copy"
mvn -B --no-transfer-progress -T 1C --fail-at-end -Dstoker.quick=true -Dstoker.report=true verify "$@"
