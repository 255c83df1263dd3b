# shellcheck shell=sh
# Prints a line "KIB IDENTITY" and then a tar archive of a root file system, without devices.
# usage: export.sh FOLDER PLAN readable|public LINE     An empty LINE is computed from the files.
cd -P -- "$1" || exit 1
plan=$2 line=$4
if [ "$3" = public ]; then set -- -perm -o=r '(' ! -type d -o -perm -o=x ')'; else set -- -readable; fi
set -- -mindepth 1 ! -type l ! '(' "$@" ')' -prune -o '(' -type d -o -type f -o -type l ')'
[ -n "$line" ] || line="$(du -skx . 2>/dev/null | cut -f1) $(find . -xdev "$@" -printf '%i %C@ %p\n' | sha256sum)"
echo "$line"
find . -xdev "$@" -print0 | TAR_OPTIONS='' tar -cf - --null --no-recursion -T - -C "$plan" container.options
