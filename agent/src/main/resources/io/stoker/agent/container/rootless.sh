# shellcheck shell=sh disable=SC1091
# A container that the job's user makes without privileges: a user and a mount namespace.
# usage: /bin/sh -c '. "$1/rootless.sh"' stoker-container SCRIPTS PLAN VERB [PROGRAM...]
#   hold    makes the container, and keeps it open while PROGRAM runs outside
#   enter   becomes PROGRAM inside
# Variables begin with _, so that they overwrite none of the job's.
_scripts=$1 _plan=$2 _verb=$3
shift 3
_image='' _name='' _save='' _workdir='' _readonly='' _remap_root='' _entrypoint='' _entrypoint_log=''
_box='' _state='' _home='' _kept='' _start='' _tools='' _libraries='' _python='' _mode='' _uid='' _node_path='' _node_libraries='' _tab='	'
while IFS= read -r _line; do eval "_${_line%%=*}=\${_line#*=}"; done <"$_plan/container.options"
_job_path=$PATH _system_path=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
PATH=$_system_path:$PATH
. "$_scripts/images.sh"
. "$_scripts/mounts.sh"
. "$_scripts/driver.sh"

fail() { printf 'stoker: error: %s: %s\n' "$STOKER_NODE" "$1" >&2; exit 1; }
need() { command -v "$1" >/dev/null || fail "--container-image: there is no $1 on this node; apt-get install $2"; }
delete() { rm -rf "$1" 2>/dev/null || { chmod -R u+rwX "$1" && rm -rf "$1"; }; }

# Runs in the image's shell.
# shellcheck disable=SC2016
_inside='
_state=$1 _start=$2 _tools=$3 _libraries=$4 _python=$5; shift 5
while IFS= read -r _line; do
  case $_line in *=*) command export "$_line" ;; *) unset "$_line" ;; esac
done <"$_state/environment"
export PATH="$_tools:$PATH"
[ -z "$_libraries" ] || export LD_LIBRARY_PATH="${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}$_libraries"
[ -z "$_python" ] || [ "$STOKER_CHECKPOINT_FRAMEWORK" != auto ] || export PYTHONPATH="$_python${PYTHONPATH:+:$PYTHONPATH}"
[ -z "$_python" ] || case :$PYTHONPATH: in *":$_python:"*) ;; *) export PYTHONPATH="${PYTHONPATH:+$PYTHONPATH:}$_python" ;; esac
[ ! -f "$_state/exported" ] || . "$_state/exported"
[ -d "$TMPDIR" ] || export TMPDIR="$STOKER_TMPDIR"
IFS= read -r _workdir <"$_state/workdir"
cd "$_start" 2>/dev/null
[ -z "$_workdir" ] || cd -- "$_workdir" 2>/dev/null || {
  echo "stoker: error: $STOKER_NODE: --container-workdir: the container has no folder $_workdir; add it to --container-mounts" >&2
  exit 1
}
unset OLDPWD
exec "$@"'

enter() {
  set -- --mount="/proc/$_holder/fd/5" /bin/sh -c "$_inside" container "$_state" "$_start" "$_tools" "$_libraries" "$_python" "$@"
  [ "$_uid" = 0 ] || set -- --user="/proc/$_holder/fd/6" --preserve-credentials "$@"
  _nsenter=$(command -v nsenter) PATH=$_job_path
  exec "$_nsenter" "$@"
}

# Root needs no user namespace, and would lose its rights to others' files in one.
unshared() {
  _unshare=unshare
  if [ "$_uid" != 0 ]; then
    # Where AppArmor restricts user namespaces, a profile exempts this copy.
    [ ! -x /usr/libexec/stoker/unshare ] || _unshare=/usr/libexec/stoker/unshare
    if [ "$_remap_root" = 1 ]; then set -- --map-root-user "$@"; else set -- --map-current-user --keep-caps "$@"; fi
  fi
  exec "$_unshare" --mount --propagation=slave "$@"
}

# shellcheck disable=SC2016
in_namespaces() { unshared /bin/sh -c '. "$1/rootless.sh"' stoker-container "$_scripts" "$_plan" "$1"; }

# Opens the namespaces of a step that runs in the same container.
join() {
  for _note in "$_box"/holder.*; do
    _other=/proc/${_note##*.}/fd
    if [ -L "$_note" ] && [ "$(readlink "$_other/5")" = "$(readlink "$_note")" ]; then
      exec 5<"$_other/5" 6<"$_other/6"
      return
    fi
  done
  return 1
}

create() {
  [ "$_mode" != exec ] || fail "--container-name: no step runs in '$_name' on this node; start one first, or leave out :exec"
  while IFS=$_tab read -r _source _target _flags; do
    case +$_flags+ in *+nofail+* | +driver+) continue ;; esac
    present "$_source" ||
      fail "--container-mounts: found no '$_source' that $(id -un) can reach on this node; create it, or leave it out"
  done <"$_plan/container.mounts"
  (unshared true) ||
    fail "--container-image: $(id -un) may not create namespaces on this node; see the sysctl user.max_user_namespaces, and run stoker doctor there for AppArmor"
  if [ ! -L "$_box/image" ]; then
    [ -n "$_image" ] || fail "--container-name: this job has no container '$_name' on this node; add --container-image"
    link_image || exit 1
  fi
  mkfifo "$_state/built" "$_state/opened" || exit 1
  in_namespaces build >"$_state/built" <"$_state/opened" &
  { read -r _line <&3 && exec 5<"/proc/$!/ns/mnt" 6<"/proc/$!/ns/user"; } 3<"$_state/built" 4>"$_state/opened" || exit 1
  wait $!
}

# The image's variables win, except for those that describe the job or that the user or the site names.
describe() {
  { printf '%s\n' LANG LANGUAGE LC_ALL "PATH=$_system_path" "HOME=$_home"; cat "$_box/environment"; } |
    grep -vE "^($_kept)(=|\$)" | while IFS= read -r _line; do
    case $_line in
      PATH=*) _line=$_line${_node_path:+:$_node_path} ;;
      LD_LIBRARY_PATH=) _line=$_line$_node_libraries ;;
      LD_LIBRARY_PATH=*) _line=$_line${_node_libraries:+:$_node_libraries} ;;
    esac
    printf '%s\n' "$_line"
  done >"$_state/environment"
  if [ -n "$_workdir" ]; then printf '%s\n' "$_workdir"; else grep -vx / "$_box/workdir"; fi >"$_state/workdir"
}

# The entry point runs once, with a program that notes the variables which it has set.
# shellcheck disable=SC2016
run_entrypoint() {
  (enter /bin/sh -c 'export -p >"$0/before"; set -- /bin/sh -c "export -p >\"\$0/after\"" "$0"
    [ ! -f /etc/rc ] || set -- /bin/sh /etc/rc "$@"; exec "$@"' "$_state") </dev/null >"$_state/log" 2>&1 5<&- 6<&- 9>&-
  [ -f "$_state/after" ] ||
    fail "--container-entrypoint: the entry point of '$_image' did not run its arguments; leave the option out. It printed: $(tail -n 20 "$_state/log")"
  [ "$_entrypoint_log" != 1 ] || cat "$_state/log" >&2
  grep -vxFf "$_state/before" "$_state/after" >"$_state/exported"
}

# shellcheck disable=SC2317 # The trap calls it.
clean_up() { delete "$_state"; }

hold() {
  _holder=$$
  trap clean_up EXIT
  trap 'exit 143' TERM
  _box=$(mkdir -p "$_state" "$_box" && realpath "$_box") || exit 1
  [ -z "$_save" ] || need mksquashfs squashfs-tools
  exec 9>"$_box/lock"
  flock 9 || exit 1
  [ "$_mode" != create ] || [ ! -L "$_box/image" ] || fail "--container-name: '$_name' exists already; leave out :create"
  join || create
  # Ends an exporter whose archive was not needed.
  [ ! -p "$_plan/container.pipe" ] || true <>"$_plan/container.pipe"
  ln -sfn "$(readlink /proc/$$/fd/5)" "$_box/holder.$$"
  describe
  [ "$_entrypoint" != 1 ] || run_entrypoint
  flock -u 9
  ln -s $$ "$_state/holder"
  trap : TERM
  (PATH=$_job_path && exec "$@" 5<&- 6<&- 9>&-)
  _code=$?
  flock 9
  exec 5<&- 6<&-
  rm -f "$_box/holder.$$"
  # During a stop, other processes may still be saving. The agent deletes the files after them.
  if [ -e "$_plan/stage" ] || [ -e "$_plan/stopped" ]; then trap - EXIT; fi
  [ -z "$_save" ] || (in_namespaces save) || fail "--container-save: cannot write '$_save'; check its folder and the free space"
  exit "$_code"
}

case $_verb in
  hold) hold "$@" ;;
  enter)
    # `stoker exec` may come while the image is being unpacked.
    until _holder=$(readlink "$_state/holder"); do sleep 0.2; done
    enter "$@"
    ;;
  build | save) _box=$(realpath "$_box") && "$_verb" ;;
esac
