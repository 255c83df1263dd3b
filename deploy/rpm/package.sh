#!/usr/bin/env bash
# Packs the files of the Debian package into an RPM, and prints its path.
# usage: deploy/rpm/package.sh VERSION ROOT FOLDER      ROOT holds etc, lib, opt and usr
set -euo pipefail
here="$(dirname -- "${BASH_SOURCE[0]}")"
work="$(mktemp -d "$3/rpm.XXXXXX")"
trap 'rm -rf "$work"' EXIT

# usage: scriptlet SECTION DEBIAN_SCRIPT TEXT_THAT_SETS_ITS_ARGUMENTS
scriptlet() {
    printf '\n%%%s\n%s\n' "$1" "$3"
    sed 's/%/%%/g' "$here/../debian/$2"
}

# shellcheck disable=SC2016 # The scriptlets expand these.
{
    cat "$here/stoker.spec"
    # Unlike %post, this runs after an upgrade has deleted the old version's files.
    scriptlet posttrans postinst 'set -- configure "$(readlink /opt/stoker/current)"'
    scriptlet preun prerm '[ "$1" = 0 ] || exit 0; set -- remove'
    scriptlet postun postrm '[ "$1" = 0 ] || exit 0; set -- remove'
} >"$work/stoker.spec"
rpmbuild -bb --quiet --dbpath "$work/database" --define "_topdir $work" --define "_tmppath $work" \
    --define "stoker_version ${1//-/\~}" --define "stoker_root $2" "$work/stoker.spec" >&2
for package in "$work"/RPMS/*/*.rpm; do
    mv "$package" "$3/"
    echo "$3/${package##*/}"
done
