#!/bin/sh
# Installs the profile for steps' containers where AppArmor can restrict user namespaces, as on Ubuntu 24.04.
# usage: install.sh [ROOT]      as root
set -eu
root=${1:-}
# Older parsers refuse the profile.
[ -e "$root/proc/sys/kernel/apparmor_restrict_unprivileged_userns" ] && [ -e "$root/etc/apparmor.d/abi/4.0" ] || exit 0
# A profile belongs to a path. One for /usr/bin/unshare would replace the distribution's own.
install -D -m 755 /usr/bin/unshare "$root/usr/libexec/stoker/unshare"
install -m 644 "$(dirname -- "$0")/stoker-unshare" "$root/etc/apparmor.d/"
apparmor_parser --replace "$root/etc/apparmor.d/stoker-unshare"
