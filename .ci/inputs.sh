# shellcheck shell=bash disable=SC2154 # ./verify and .ci/suites.sh set the variables.
# Hashes all that can affect the result of a suite's piece. A file counts unless it is known not to, so that a
# forgotten input costs a run, and never hides a failure.

# An index of git with the files as they are now, committed or not. It stays empty outside a repository.
index=$PWD/target/suites-$$.index
declare -A package_version=()

read_files() {
  rm -f "$index"
  cp -p "$(git rev-parse --git-path index 2>/dev/null)" "$index" 2>/dev/null
  git ls-files -z --cached --others --exclude-standard 2>/dev/null |
    GIT_INDEX_FILE=$index git update-index -z --add --remove --replace --info-only --stdin 2>/dev/null || rm -f "$index"
}

packages_of() { { header "$1" needs | cut -d' ' -f 2 && header "$1" downloads; } | xargs; }

# A package that is not installed has the version that a suite would get.
read_versions() {
  local package version suite
  while read -r package version; do package_version[$package]=$version; done < <(
    for suite in $(printf '%s\n' "${all_pieces[@]%%:*}" | uniq); do packages_of "$suite"; done |
      LC_ALL=C xargs -r apt-cache policy 2>/dev/null |
      awk '/^[^ ]/ { name = $1; sub(/:$/, "", name) } /^  Installed:/ { installed = $2 }
        /^  Candidate:/ { print name, installed == "(none)" ? $2 : installed }'
  )
  machine=$(
    exec 2>/dev/null
    id -u
    uname -srm
    cat /etc/os-release "$(find_jdk)/release"
    readlink -f "$(find_maven)"
    echo "$BASH_VERSION"
    python3 --version
    env | grep '^STOKER_' | grep -vE '^STOKER_(CACHE|INSTALL|TRACES)=' | LC_ALL=C sort
    [[ -z ${STOKER_TRACES:-} ]] || find "$STOKER_TRACES/" -type f -printf '%P %s\n' | LC_ALL=C sort
  )
  # Suites share their folders, so a page that one of them names counts for all.
  mapfile -t named_pages < <(grep -rohE "[a-z-]+\.md[\"']" tests/system | sed 's|^|docs/*/|; s/.$//' | sort -u)
}

list_files() { GIT_INDEX_FILE=$index git ls-files --stage -- "$@"; }

list_inputs() {
  local suite=${1%%:*} name=all paths
  [[ $1 != *:* ]] || name=${1#*:}
  list_files "tests/system/$suite.sh" tests/system/{lib.sh,test-host}
  read -r -a paths <<<"$(header "$suite" only | sed -n "s/^$name //p" | paste -sd' ')"
  if ((${#paths[@]} == 0)); then
    list_files . ':!docs' ':(exclude,glob)*.md' ':(exclude,glob)bench/*.md' ':!*/src/test/java/*' \
      ':(exclude,glob)tests/system/*.sh' ':!.github' ':!.ci/lint*'
    read -r -a paths <<<"${named_pages[*]} $(header "$suite" reads | paste -sd' ')"
  fi
  # A pattern names a folder only if it ends in /*.
  ((${#paths[@]} == 0)) || list_files "${paths[@]}" "${paths[@]/%//*}"
}

# Prints `none` where the files are not known, which equals no recorded hash: hash_inputs PIECE
hash_inputs() {
  local package
  [[ -s $index ]] || { echo none && return; }
  {
    list_inputs "$1"
    echo "$machine"
    for package in $(packages_of "$1"); do echo "$package ${package_version[$package]:-}"; done
  } | sha256sum | cut -c 1-32
}
