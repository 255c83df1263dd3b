#!/bin/bash
# PIT plants small faults in the agent's core and in the server's access checks. Each package's own tests must catch 85 %.
# A timeout counts as caught, but costs over 10 s and a new JVM: give each loop in these tests a bound.
# usage: tests/system/mutations.sh [agent|server [CLASS]]      the report is MODULE/target/pit/index.html
# piece: agent 180s shared agent
# piece: server 420s shared server
# only: agent agent python pom.xml model spec protocol trust tests/testing tests/system/mutations
# only: server server api control scheduler raft pom.xml model spec protocol trust tests/testing tests/system/mutations
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

case ${1:-} in
  agent) target=io.stoker.agent.core ;;
  server) target=io.stoker.server.access ;;
  '') "$suite_file" agent && exec "$suite_file" server || exit ;;
  *) echo "mutations: expected agent or server; found $1" >&2 && exit 2 ;;
esac

home=$PWD
pit=$home/$1/target/pit-classpath.txt
# shellcheck source=deploy/toolchain.sh
. deploy/toolchain.sh
provide_toolchain no
[[ $pit -nt tests/system/mutations/pom.xml ]] ||
  ./mvnw -B -q -f tests/system/mutations/pom.xml dependency:build-classpath -Dmdep.regenerateFile "-Dmdep.outputFile=$pit" ||
  unavailable "Maven did not get PIT"
isolate "$@"

cd "$1"
options=(-ea -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx1g --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
IFS=,
exec "$JAVA_HOME/bin/java" "${options[@]}" -cp "target/test-classes:target/classes:$(<target/test-classpath.txt):$(<"$pit")" \
  org.pitest.mutationtest.commandline.MutationCoverageReport \
  --targetClasses "$target.${2:-}*" --targetTests "$target.*Test" --mutableCodePaths "$PWD/target/classes" \
  --sourceDirs src/main/java --reportDir target/pit --outputFormats HTML,CSV --verbosity NO_SPINNER \
  --threads 1 --jvmArgs "${options[*]}" --timeoutConst 10000 --mutationThreshold 85
