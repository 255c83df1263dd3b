#!/bin/bash
# Plain `mvn verify` on a copy of the sources: Maven alone compiles, and runs tests with Surefire and Failsafe.
# usage: tests/system/maven.sh                        one test class for each module and plugin
#        tests/system/maven.sh full [ARGUMENT...]     all quick tests, with arguments for Maven such as -pl model -am
# piece: sample 240s alone
# piece: full 1000s alone full
# reads: */src/test/java
# only: full *pom.xml .mvn tests/testing/jvm.args tests/testing/src/main
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
[[ ${1:-full} = full ]] || { echo "maven: expected no argument, or full; found $1" >&2; exit 2; }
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
verify() { mvn -B --no-transfer-progress -T 1C --fail-at-end -Dstoker.quick=true -Dstoker.report=true verify "$@"; }
if (($#)); then
  verify "${@:2}"
  exit
fi

surefire=(ReportTest MigProfileTest SuggestionsTest RecordJsonTest HalfLifeTest SettingsCodecTest EncryptionKeysTest
  ClusterStateTest AgreedClockTest ImageNameTest JobDetailsTest SavedLogFilesTest LinearizabilityTest SpansTest
  IdRewriterTest NominatedNodeTest ConsoleLayoutTest PrefixReplayTest VersionTest)
failsafe=(SuitesTest ReclaimRuleTest RandomHistoriesTest FirstReleaseTest LeaseGuardTest FailingCommandIT BugBankTest
  StokerClientIT DelayingProxyIT)
IFS=,
verify "-Dtest=${surefire[*]}" "-Dit.test=${failsafe[*]}" -D{surefire,failsafe}.failIfNoSpecifiedTests=false

# Maven passes over a name that matches nothing, so a renamed class or a new module would go unnoticed.
status=0
require_test() {
  grep -qs '^Tests run: [1-9]' "$1/target/$2-reports"/*.txt && return
  echo "failure: $2 found no test in $1; add one of its classes to the list $2 in tests/system/maven.sh" >&2
  status=1
}
while read -r module; do
  [[ -d $module/src/test/java ]] || continue
  require_test "$module" surefire
  if grep -q '<slow.tests>' "$module/pom.xml" || [[ -n $(find "$module/src/test/java" -name '*IT.java') ]]; then
    require_test "$module" failsafe
  fi
done < <(grep -oP '<module>\K[^<]+' pom.xml)
exit "$status"
