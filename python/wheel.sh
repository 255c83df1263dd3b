#!/usr/bin/env bash
# Writes the wheel and prints its path. It needs no Python: a wheel is a ZIP file with three text files (PEP 427).
# usage: python/wheel.sh VERSION JDK FOLDER
set -euo pipefail
# PEP 440 has no suffix such as -SNAPSHOT.
version=${1/-/+}
version=${version//-/.}
wheel="$(realpath -- "$3")/stoker-$version-py3-none-any.whl"
source=$(dirname -- "$(realpath -- "${BASH_SOURCE[0]}")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

info="stoker-$version.dist-info"
mkdir -p stoker/{resume,warm} "$info"
cp "$source"/stoker/{*.py,py.typed} stoker/
for package in resume warm; do cp "$source/stoker/$package"/*.py "stoker/$package/"; done
cp "$source/../LICENSE" "$info/"
printf '%s\n' 'Metadata-Version: 2.1' 'Name: stoker' "Version: $version" 'Requires-Python: >=3.9' \
    'Summary: Client and worker library of the GPU cluster orchestrator Stoker' >"$info/METADATA"
printf '%s\n' 'Wheel-Version: 1.0' 'Generator: stoker' 'Root-Is-Purelib: true' 'Tag: py3-none-any' >"$info/WHEEL"
export LC_ALL=C
files=(stoker/*.* stoker/*/* "$info"/*)
for file in "${files[@]}"; do
    hash=$(printf '%b' "$(sha256sum "$file" | cut -c1-64 | sed 's/../\\x&/g')" | base64 | tr '+/' '-_')
    echo "$file,sha256=${hash%=},$(wc -c <"$file")"
done >"$info/RECORD"
echo "$info/RECORD,," >>"$info/RECORD"
"$2/bin/jar" --create --no-manifest --date 2026-01-01T00:00:00Z --file "$wheel" "${files[@]}" "$info/RECORD"
echo "$wheel"
