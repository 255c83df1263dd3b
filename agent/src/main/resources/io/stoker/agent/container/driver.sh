# shellcheck shell=sh disable=SC2154 # The caller sets _root and _box, and mounts.sh sets _path.
# Installs NVIDIA's driver below _root. It runs before the job's mounts, so it writes only to the container's layer.
_driver=/usr/local/nvidia/lib64

# add_library SOURCE NAME: the first of a name stays.
add_library() {
  [ -e "$_driver_folder/$2" ] || { true >"$_driver_folder/$2" && mount -n -o "$_bind" "$1" "$_driver_folder/$2"; }
}

# CUDA images bring the libraries of a newer driver. They take the names of the node's, because
# such images also put that folder on LD_LIBRARY_PATH.
add_newer_cuda() {
  inside /usr/local/cuda/compat
  _compat=$_path
  for _file in "$_compat"/libcuda.so.*.*; do
    _major=${_file##*/libcuda.so.}
    inside "${_file#"$_root"}"
    { [ -f "$_path" ] && [ "${_major%%.*}" -gt "$1" ]; } 2>/dev/null || continue
    add_library "$_path" libcuda.so.1 && add_library "$_path" libcuda.so || return 1
    for _other in "$_compat"/lib*.so*; do
      inside "${_other#"$_root"}"
      [ ! -f "$_path" ] || add_library "$_path" "${_other##*/}" || return 1
    done
    break
  done
}

# The file in ld.so.conf.d keeps the driver in the cache when a package installer runs ldconfig.
# The node's ldconfig does not know the default folders of other distributions.
update_loader_cache() {
  inside /etc/ld.so.conf.d/00-stoker-driver.conf
  mkdir -p "${_path%/*}" && echo "$_driver" >"$_path" &&
    printf '%s\n' "$_driver" 'include /etc/ld.so.conf' /lib64 /usr/lib64 "/usr/lib/$(uname -m)-linux-gnu" >"$_driver_folder/.conf" &&
    ldconfig -X -r "$_root" -f "$_driver/.conf" -C /etc/ld.so.cache >/dev/null 2>&1
}

# install_libraries BIND_OPTIONS MAJOR [SOURCE NAME]...
# MAJOR is the driver's version, or empty where the image's libraries must not replace the node's.
install_libraries() {
  _bind=$1 _node_major=$2
  shift 2
  inside "$_driver"
  _driver_folder=$_path
  # With a tmpfs, a saved image keeps no empty files under these names.
  [ "$_path" != "$_root" ] && mkdir -p "$_path" && mount -n -t tmpfs -o nosuid,nodev,mode=755 stoker "$_path" || return 1
  [ -z "$_node_major" ] || add_newer_cuda "$_node_major" || return 1
  while [ $# -gt 0 ]; do
    ! present "$1" || add_library "$1" "$2" || return 1
    shift 2
  done
  update_loader_cache ||
    echo "stoker: warning: this node's ldconfig failed on the image; keep $_driver in LD_LIBRARY_PATH" >&2
}

# run_hook [NAME=VALUE]... PROGRAM [ARGUMENT]...: as an OCI runtime would, before it changes the root.
run_hook() {
  echo '{"ociVersion": "1.0.2", "root": {"path": "root"}}' >"$_box/config.json" &&
    printf '{"ociVersion": "1.0.2", "id": "stoker", "status": "creating", "pid": %d, "bundle": "%s"}' $$ "$_box" |
    env -i PATH="$_system_path" "$@"
}

add_variable() { printf '%s\n' "$1" >>"$_box/environment"; }

# The agent writes the function toolkit from the node's CDI specification.
try_toolkit() {
  toolkit >"$_state/log" 2>&1 && return
  echo "stoker: warning: $STOKER_NODE: the CDI specification failed, so Stoker mounts the driver itself: $(tail -n 1 "$_state/log")" >&2
  return 1
}
