#!/usr/bin/env bash
# Writes the bill of materials (CycloneDX) to target/bom.json, and prints that path. Maven's own lacks two things that
# the packages contain: the JDK, and the libraries that Ratis has copied into one of its jars. Needs jq and unzip.
set -euo pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
home=$PWD
# shellcheck source=deploy/toolchain.sh
. deploy/toolchain.sh
provide_toolchain yes
mvn -B -q -Prelease -Dfast -Dmaven.test.skip=true package \
    dependency:build-classpath -DincludeScope=runtime -Dmdep.outputFile=target/classpath.txt >&2

# `./stoker package` ships the JDK of the launcher's build.
release=target/stoker/current/runtime/release
[ -r "$release" ] || release=$JAVA_HOME/release
ratis=$(tr : '\n' <raft/target/classpath.txt | grep '/ratis-thirdparty-misc-')
unzip -p "$ratis" 'META-INF/maven/*/pom.properties' >target/inside-ratis.properties

jq --rawfile release "$release" --rawfile inside target/inside-ratis.properties '
    def all_values($key): [splits("\r?\n") | select(startswith($key + "=")) | ltrimstr($key + "=") | gsub("\""; "")];
    ($release | all_values("JAVA_VERSION")[0]) as $jdk
    | (.components[] | select(.name == "ratis-thirdparty-misc")."bom-ref") as $ratis
    | [$inside | [all_values("groupId", "artifactId", "version")] | transpose[] | select(.[0] != "org.apache.ratis")
        | "pkg:maven/\(.[0])/\(.[1])@\(.[2])" as $purl
        | {type: "library", "bom-ref": $purl, group: .[0], name: .[1], version: .[2], purl: $purl,
           description: "Copied into ratis-thirdparty-misc"}] as $copies
    | if any($copies[]; .group == "io.netty") then . else error("found no Netty inside Ratis") end
    | .components += $copies + [{type: "platform", "bom-ref": "jdk", name: "openjdk", version: $jdk,
        publisher: ($release | all_values("IMPLEMENTOR")[0] // "unknown"), purl: "pkg:generic/openjdk@\($jdk)"}]
    | (.dependencies[] | select(.ref == $ratis).dependsOn) += [$copies[]."bom-ref"]
' target/bom.json >target/bom.json.new
mv target/bom.json.new target/bom.json
echo "$PWD/target/bom.json"
