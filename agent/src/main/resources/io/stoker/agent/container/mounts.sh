# shellcheck shell=sh disable=SC2154 # rootless.sh sets the options.
# Builds a container's file system, inside its new namespaces.

present() { case $1 in /*) [ -e "$1" ] ;; esac; }

# Sets _path to where the container's PATH is now. Links lead where they will lead inside.
inside() {
  _rest=$1/ _path='' _links=0
  while [ -n "$_rest" ]; do
    _part=${_rest%%/*} _rest=${_rest#*/}
    case $_part in '' | .) continue ;; ..) _path=${_path%/*} && continue ;; esac
    if [ -L "$_root$_path/$_part" ]; then
      [ $((_links += 1)) -le 40 ] || fail "--container-image: '$1' is a loop of links in '$_image'"
      _rest=$(readlink "$_root$_path/$_part")/$_rest
      case $_rest in /*) _path='' ;; esac
    else
      _path=$_path/$_part
    fi
  done
  _path=$_root$_path
}

# Before Linux 5.11, and on some file systems, a user cannot mount an overlay and gets a copy.
mount_root() {
  _root=$_box/root
  cd "$_box" && mkdir -p root upper work || exit 1
  if [ ! -d copy ] && mount -n -t overlay -o nosuid,nodev,userxattr,lowerdir=image,upperdir=upper,workdir=work stoker root 2>/dev/null; then
    chmod 700 work/work
  else
    [ -d copy ] || { delete partial && cp -a --reflink=auto image/. partial && mv partial copy; } || exit 1
    mount -n --bind copy root && restrict "$_root" nosuid,nodev || exit 1
  fi
}

# Adds FLAGS to the mounts at and below PATH. The kernel refuses to drop those that they have.
restrict() {
  _top=$(printf '%s/' "$1" | sed 's/\\/\\134/g; s/ /\\040/g') awk '
    index($5 "/", ENVIRON["_top"]) == 1 { gsub(/\\/, "&0", $5); flags[$5] = $6 }
    END { for (point in flags) print point, flags[point] }' /proc/self/mountinfo |
    while read -r _point _had; do
      _point=$(printf %b "$_point")
      ! mountpoint -q "$_point" || mount -n -o "remount,bind,$_had,$2" "$_point" || exit 1
    done
}

flags() { echo "$1" | tr + '\n' | grep -xE "$2" | paste -sd, -; }

# add_mount SOURCE TARGET FLAGS
add_mount() {
  inside "$2"
  [ "$_path" != "$_root" ] || return 1
  case $1 in
    umount) umount -n -l "$_path"; return ;;
    tmpfs) mkdir -p "$_path" && mount -n -t tmpfs -o "nosuid,$(flags "$3" '(size|mode)=.*')" tmpfs "$_path" ;;
    *)
      if [ ! -e "$_path" ]; then
        if [ -d "$1" ]; then mkdir -p "$_path"; else mkdir -p "${_path%/*}" && true >"$_path"; fi
      fi && mount -n --rbind "$1" "$_path"
      ;;
  esac || return 1
  case +$3+ in *+ro+* | *+noexec+* | *+nodev+* | *+nosuid+*) restrict "$_path" "$(flags "$3" 'ro|no(exec|dev|suid)')" ;; esac
}

# Programs look up their own user and group.
add_entry() {
  inside "/etc/$1"
  grep -qs "^[^:]*:[^:]*:$2:" "$_path" || { mkdir -p "${_path%/*}" && getent "$1" "$2" >>"$_path"; }
}

# Keeps what the image says about variables and its working directory, as enroot stores them.
read_image() {
  inside /bin/sh
  [ -x "$_path" ] || fail "--container-image: '$_image' has no /bin/sh; use an image with a shell"
  inside /etc/environment
  sed -En "s/^export //; s/^([A-Za-z0-9_]+=)([\"'])(.*)\\2\$/\\1\\3/; /^[A-Za-z_][A-Za-z0-9_]*=/p" "$_path" >"$_box/environment" 2>/dev/null
  inside /etc/rc
  sed -n 's/^cd "\(.*\)" && unset OLDPWD.*/\1/p' "$_path" 2>/dev/null | sed 's/\\\(.\)/\1/g' >"$_box/workdir"
  inside "$(cat "$_box/workdir")" && mkdir -p "$_path"
}

# Some of its libraries may be files of the image, which an unbindable root does not give.
# shellcheck disable=SC1091
add_driver() { mount -n --make-private "$_root" && . "$_plan/container.driver" && mount -n --make-unbindable "$_root"; }

# Whoever joins a mount namespace gets the topmost mount on / as the root.
build() {
  mount_root
  mount -n --make-unbindable "$_root" || exit 1
  read_image
  add_entry passwd "$(id -u)"
  add_entry group "$(id -g)"
  inside "$_home" && mkdir -p "$_path" 2>/dev/null
  while IFS=$_tab read -r _source _target _flags; do
    case +$_flags+ in
      +driver+) add_driver </dev/null >&2 || fail "--container-image: cannot mount the driver's libraries in '$_image'" ;;
      *+nofail+*) ! present "$_source" || add_mount "$_source" "$_target" "$_flags" 2>/dev/null ;;
      *) add_mount "$_source" "$_target" "$_flags" ||
        fail "--container-mounts: cannot mount '$_source' on '$_target'; a folder needs a folder below / as its target, and a file a file" ;;
    esac
  done <"$_plan/container.mounts"
  [ "$_readonly" != 1 ] || mount -n -o remount,bind,ro,nosuid,nodev "$_root" || exit 1
  mount -n --make-private "$_root" && mount -n --move "$_root" / || exit 1
  echo built
  read -r _line
}

# Another name first: steps may be reading the file that is replaced.
save() {
  mount_root
  mkdir -p "${_save%/*}/" && _next=$(mktemp "$_save.XXXXXX") || exit 1
  mksquashfs root "$_next" -noappend -all-root -no-xattrs -no-progress -mem 128M -exit-on-error >/dev/null &&
    chmod '=rw' "$_next" && mv -fT "$_next" "$_save" && return
  rm -f "$_next"
  exit 1
}
