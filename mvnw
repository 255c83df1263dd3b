#!/usr/bin/env bash
# Runs Maven on JDK 25, and first installs either into the checkout if it is missing.
home="$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")"
# shellcheck source=deploy/toolchain.sh
. "$home/deploy/toolchain.sh"
provide_toolchain yes && exec mvn "$@"
