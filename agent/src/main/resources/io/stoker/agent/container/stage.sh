# shellcheck shell=sh
# Mounts each SOURCE on FOLDER/N, from where the engine takes it. Runs as root, in the container's mount namespace.
# usage: stage.sh FOLDER [BECOME SOURCE ro|rw]... -- PROGRAM...
# A process behind the words BECOME opens the source, and root mounts that descriptor. So the kernel, or an NFS server,
# checks the whole path against the user, and a link that is swapped meanwhile gains nothing.
folder=$1 number=0
shift
mkdir "$folder" && mkfifo "$folder/done" || exit 126

# A mount that the node gets later would be writable.
read_only() {
  mount -n --make-rprivate "$1" || return 1
  findmnt -Rrno TARGET --mountpoint "$1" >"$folder/points" || return 1
  while IFS= read -r point; do
    mount -n -o remount,bind,ro "$(env printf %b "$point")" || return 1
  done <"$folder/points"
}

# crun makes a mount writable unless told otherwise, also one that is read-only on the node.
tell_engine() {
  options=$(findmnt -no VFS-OPTIONS --mountpoint "$1") || return 1
  case $options in
    ro*) sed -i "s|/mounts/$number\",\"options\":\[\"rbind\"|&,\"ro\"|" "$folder/../config.json" ;;
  esac
}

# The process id is printed before the user can touch the process.
# shellcheck disable=SC2016,SC2086,SC2094
stage() {
  /bin/sh -c 'echo $$; exec "$@"' sh $1 /bin/sh -c '{ [ -d "$1" ] || [ -f "$1" ]; } && exec 3<"$1" && echo && read -r _' sh "$2" <"$folder/done" | {
    read -r pid && read -r _ || exit 1
    if [ -d "/proc/$pid/fd/3" ]; then mkdir "$4"; else true >"$4"; fi
    mount -n --no-canonicalize --rbind "/proc/$pid/fd/3" "$4"
  } 4>"$folder/done" && { [ "$3" = rw ] || read_only "$4"; } && tell_engine "$4"
}

while [ "$1" != -- ]; do
  stage "$1" "$2" "$3" "$folder/$number" || {
    printf "stoker: mounts: cannot mount '%s'; it must stay readable while the container starts\n" "$2" >&2
    exit 126
  }
  number=$((number + 1))
  shift 3
done
shift
exec "$@"
