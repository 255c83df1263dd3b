# shellcheck shell=sh disable=SC2154 # rootless.sh sets the options.
# One account's cache of unpacked images. An entry has root/, its size, and in users/ a link to each
# container that lies on it; the link dangles once that container is deleted.

in_use() { [ -n "$(find "$1/users" -mindepth 1 -xtype d -print -quit 2>/dev/null)" ]; }
sum() { awk '{ sum += $1 } END { printf "%.0f", sum }'; }
cached_kib() { cat "$_cache"/*/kib 2>/dev/null | sum; }
# fits KIB [FREED_KIB]
fits() {
  [ "$(($(cached_kib) - ${2:-0}))" -le "$_limit_kib" ] && [ "$(($1 - ${2:-0}))" -lt "$(df -Pk "$_cache" | awk 'END { print $4 }')" ]
}

# Makes room for KIB, at the cost of the images that were used longest ago. The agent reports
# a deletion when it finds .deleted-early.
reserve() {
  [ "$1" -le "$_limit_kib" ] ||
    fail "--container-image: '$_image' needs $(($1 / 1024)) MiB unpacked; raise this node's nodeImageCache of $((_limit_kib / 1024)) MiB"
  echo "$1" >"$_entry/kib" || exit 1
  # No image is deleted for one that would not fit anyway.
  _idle_kib=$(for _old in "$_cache"/*; do
    [ "$_old" = "$_entry" ] || in_use "$_old" || cat "$_old/kib" 2>/dev/null
  done | sum)
  # shellcheck disable=SC2045 # The names are checksums.
  for _old in $(fits "$1" "$_idle_kib" && ls -tr "$_cache"); do
    fits "$1" && return
    (flock -n 7 && ! in_use "$_cache/$_old" && delete "$_cache/$_old" && : >"$_cache/.deleted-early") 7>"$_cache/.$_old"
  done
  fits "$1" ||
    fail "--container-image: no room for the $(($1 / 1024)) MiB of '$_image' beside the images in use; free this node's disk, or raise nodeImageCache"
}

# cached IDENTITY UNPACK: links the container to the entry, which UNPACK fills the first time.
cached() {
  _key=$(printf %s "$1" | sha256sum | cut -c1-32)
  _entry=$_cache/$_key
  exec 8>"$_cache/.$_key"
  flock 8 || exit 1
  if [ ! -d "$_entry/users" ]; then
    delete "$_entry"
    mkdir "$_entry" || exit 1
    # After a loss of power, users/ must not exist beside empty files.
    if ! ("$2" "$_entry/root" && chmod -R u+rwX,ug-s "$_entry/root" && sync -f "$_entry" && mkdir "$_entry/users"); then
      delete "$_entry"
      exit 1
    fi
  fi
  find "$_entry/users" -xtype l -delete
  ln -sfn "$_box" "$_entry/users/$(printf %s "$_box" | sha256sum | cut -c1-32)" && touch "$_entry" &&
    ln -s "$_entry/root" "$_box/image"
}

unpack_squashfs() {
  need unsquashfs squashfs-tools
  unsquashfs -s /dev/fd/3 >/dev/null 2>&1 ||
    fail "--container-image: '$_image' is no squashfs file; make one with enroot import or mksquashfs"
  reserve "$(unsquashfs -lln /dev/fd/3 2>/dev/null | awk '{ sum += 4 + $3 / 1024 } END { printf "%.0f", sum }')"
  # Small buffers count less against the job's memory. Code 2 says that devices were left out.
  unsquashfs -no-progress -no-xattrs -da 32 -fr 32 -d "$1" /dev/fd/3 >"$_state/log" 2>&1 || [ $? = 2 ] ||
    fail "--container-image: cannot unpack '$_image': $(tail -n 2 "$_state/log")"
}

# Reads the archive of export.sh, whose last file shows that it is complete.
unpack_archive() {
  reserve "$_kib"
  if ! { mkdir "$1" && TAR_OPTIONS='' tar -xpf - --no-same-owner -C "$1" && rm "$1/container.options"; }; then
    fail "--container-image: cannot copy '$_image'"
  fi
  [ -s "$_plan/container.rc" ] || return 0
  chmod u+rwx "$1" && _root=$1 && inside /etc && mkdir -p "$_path" && rm -rf "$_path/rc" "$_path/environment" &&
    cp "$_plan/container.rc" "$_path/rc" && cp "$_plan/container.environment" "$_path/environment"
}

receive() {
  read -r _kib _identity || fail "--container-image: cannot read '$_image'"
  cached "$_identity" unpack_archive
}

link_image() (
  if [ -p "$_plan/container.pipe" ]; then
    receive <"$_plan/container.pipe"
  elif [ -d "$_image" ]; then
    /bin/sh "$_scripts/export.sh" "$_image" "$_plan" readable "" | receive
  elif [ -f "$_image" ] && [ -r "$_image" ]; then
    exec 3<"$_image"
    cached "$(stat -L -c '%d %i %s %y %z' /dev/fd/3)" unpack_squashfs
  else
    fail "--container-image: found no file '$_image' that $(id -un) can read on this node; put it on a shared file system"
  fi
)
