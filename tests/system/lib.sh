# shellcheck shell=bash
# What every suite begins with. It goes to the project's root, and under CI fails when a tool of its header is missing.

suite_file=$(readlink -f -- "$0")
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 2
# Holds what tests install or build, and which suites passed when. It outlives the checkout.
export STOKER_CACHE=${STOKER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/stoker-tests}
export PYTHONDONTWRITEBYTECODE=1

# Reports a part that cannot run on this machine, which ends the suite as failed under CI.
lacks() {
  [[ -z ${CI:-} ]] || { echo "failure: CI needs every tool: $1" >&2; exit 1; }
  echo "skipped: $1" >&2
}

# Ends a suite that cannot run on this machine.
unavailable() {
  lacks "$1"
  exit 77
}

# A tool is a command, or a pattern of files.
has_tool() { command -v "$1" >/dev/null || { [[ $1 = /* ]] && compgen -G "$1" >/dev/null; }; }

require() {
  local tool
  for tool in "$@"; do has_tool "$tool" || unavailable "no $tool"; done
}

require_test_host() {
  local reason
  reason=$(tests/system/test-host --check) || unavailable "${reason#skipped: }"
}

# Installs packages from conda-forge, unless the folder has them: conda_environment FOLDER PACKAGE...
conda_environment() {
  local wanted="${*:2}"
  [[ $(cat "$1/installed" 2>/dev/null) != "$wanted" ]] || return 0
  [[ ${STOKER_INSTALL:-yes} = yes ]] || unavailable "--no-install, and $1 lacks $wanted"
  command -v micromamba >/dev/null || unavailable "no micromamba to install $wanted"
  mkdir -p "$STOKER_CACHE"
  (
    flock 7
    [[ $(cat "$1/installed" 2>/dev/null) != "$wanted" ]] || exit 0
    micromamba create -q -y -p "$1" -c conda-forge "${@:2}" </dev/null >&2 && echo "$wanted" >"$1/installed"
  ) 7>"$STOKER_CACHE/conda.lock" || unavailable "micromamba did not install $wanted"
}

# Unpacks Debian packages, unless the folder exists. They are not installed, so that no other test finds their
# commands: unpack_debian FOLDER PACKAGE...
unpack_debian() {
  local next
  [[ ! -d $1 ]] || return 0
  [[ ${STOKER_INSTALL:-yes} = yes ]] || unavailable "--no-install, and $1 lacks ${*:2}"
  mkdir -p "$STOKER_CACHE" && next=$(mktemp -d "$1.XXXXXX") || exit
  (
    cd "$next" && chmod 755 . && apt-get download -qq "${@:2}" 2>/dev/null &&
      for package in *.deb; do dpkg -x "$package" . || exit; done
  ) || { rm -rf "$next"; unavailable "apt-get did not download ${*:2}"; }
  mv -T "$next" "$1" || rm -rf "$next"
}

# Unpacks Debian's Slurm into $SLURM_FILES.
unpack_slurm() {
  local daemon
  export SLURM_FILES=$STOKER_CACHE/slurm
  unpack_debian "$SLURM_FILES" slurmd slurmctld slurmdbd slurm-client slurm-wlm-basic-plugins slurm-wlm-mysql-plugin
  for daemon in slurmctld slurmd slurmstepd; do
    [[ -L $SLURM_FILES/usr/sbin/$daemon ]] || ln -sf "$daemon-wlm" "$SLURM_FILES/usr/sbin/$daemon"
  done
}

# Unpacks Debian's Environment Modules and Lmod into $MODULE_FILES.
unpack_modules() {
  export MODULE_FILES=$STOKER_CACHE/modules
  unpack_debian "$MODULE_FILES" environment-modules lmod {,lib}tcl8.6 lua5.3 lua-{posix,filesystem,json,term,lpeg}
}

# Builds, and starts the suite again on a test host where there is one. That has no network, so installing comes
# first: isolate "$@"
isolate() {
  [[ -z ${TEST_HOST:-} ]] || return 0
  .ci/build || exit
  if tests/system/test-host --check >/dev/null; then exec tests/system/test-host "$suite_file" "$@"; fi
}

# Runs the JUnit tests with a tag in these modules, or in all that have some: run_tagged TAG [MODULE...]
run_tagged() {
  local module modules=("${@:2}") status=0
  ((${#modules[@]})) ||
    mapfile -t modules < <(grep -rlE --include='*.java' "^ *(@Tag\(\"$1\"\)|@${1^})$" {.,tests}/*/src/test | cut -d/ -f 2 | sort -u)
  for module in "${modules[@]}"; do .ci/junit "$module" --tags "$1" || status=1; done
  return "$status"
}

if [[ -n ${CI:-} ]]; then
  while read -r tool package; do
    has_tool "$tool" || lacks "no $tool (Debian package $package)"
  done < <(sed -n 's/^# needs: //p' "$suite_file")
fi
