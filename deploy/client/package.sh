#!/usr/bin/env bash
# Writes the portable client and prints its path.
# usage: deploy/client/package.sh VERSION BUILD JDK FOLDER
set -euo pipefail
top="stoker-client-$1" build="$2" jdk="$3"
archive="$(realpath -- "$4")/$top.zip"
source=$(dirname -- "$(realpath -- "${BASH_SOURCE[0]}")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir -p "$work/$top"/{bin,lib}
cp "$build"/lib/*.jar "$source"/{java.options,cache.options,cache.sh} "$work/$top/lib/"
# Only controllers use the S3 client, whose jars all have one version.
s3=("$work/$top"/lib/s3-*.jar)
rm "$work/$top"/lib/*-"${s3[0]##*/s3-}"
cat "$work/$top"/lib/* | sha256sum | cut -c-12 >"$work/build"
mv "$work/build" "$work/$top/lib/"
[ ! -s "$build/commit" ] || echo "\"-Dstoker.commit=$(<"$build/commit")\"" >>"$work/$top/lib/java.options"
cd "$work"
cp "$source/../../LICENSE" "$top/"
cp "$source/stoker" "$top/bin/"
# cmd.exe may miss a label in a file with other line ends.
sed 's/$/\r/' "$source/stoker.cmd" >"$top/bin/stoker.cmd"
"$jdk/bin/jar" --create --no-manifest --no-compress --date 2026-01-01T00:00:00Z --file client.zip "$top"
"$jdk/bin/java" "$source/SetModes.java" client.zip
mv client.zip "$archive"
echo "$archive"
