# shellcheck shell=bash disable=SC2154,SC2034 # ./verify and .ci/steps.sh set and read the variables.
# Chooses and runs the checks of ./verify. $mode is checks, quick, full, or remainder: what full adds to the first two.

# Checks that start servers and wait for them, and checks that only compute.
waiting=() computing=()

# Starts a module's tests or golden files, a linter, the manual's build, a page of it, or Slurm's recorded calls:
# start_check NAME NICENESS
start_check() {
  local command=(.ci/junit "$1" "--$mode") before=() classes
  # Agents check that a gang's port is free, and pages of the docs bind such ports.
  local ports=(flock -so target/gang-ports.lock)
  case $1 in
    lint:*)
      command=(.ci/lint)
      [[ $install = yes ]] || command+=(--no-install)
      command+=("${1#*:}")
      ;;
    golden:*)
      mapfile -t classes < <(golden_tests | sed -n "s|^${1#*:}/.*/\(.*\)\.java\$|\1|p")
      command=(.ci/junit "${1#*:}" "${classes[@]}")
      ;;
    rules:design) command=(.ci/junit rules --tags '!seeded') ;;
    manual) command=(tests/system/manual/build.sh) ;;
    slurm-calls) before=("${ports[@]}") command=(python3 -B tests/system/slurm/compare.py stoker) ;;
    *.md) command=(docs/check/page "$1") ;;
    dist) before=(bash -c '.ci/build --caches && exec "$@"' - "${ports[@]}") ;;
    agent | bench) before=("${ports[@]}") ;;
    # It gets little CPU until the servers' tests end, so a test's timeout would measure those.
    chaos) command+=(-Djunit.jupiter.execution.timeout.mode=disabled) ;;
  esac
  repeat[$1]=$(printf '%q ' "${command[@]}")
  start "$1" 1h nice -n "$2" "${before[@]}" "${command[@]}"
}

# Prints the test classes that compare with golden files: by their name, or because they use GoldenFile.
golden_tests() {
  grep -rlE --include='*Test.java' --include='*IT.java' 'class Golden|GoldenFile' -- */src/test | sort
}

# Lets the commit choose the first check of a list, so that a deadline does not always leave out the same: rotate LIST
rotate() {
  local -n list=$1
  local first
  ((${#list[@]})) || return 0
  first=$((16#$(git rev-parse HEAD 2>/dev/null | sha256sum | cut -c 1-7) % ${#list[@]}))
  list=("${list[@]:first}" "${list[@]:0:first}")
}

# Runs one check for each core. While some wait for servers, one more computes in the time that they leave.
run_checks() {
  local -A lane=()
  local busy=0 live=0 cores left_out=()
  cores=$(nproc)
  if ((deadline)); then rotate waiting && rotate computing; fi
  while queued_steps=$((${#waiting[@]} + ${#computing[@]})) && ((queued_steps + live + busy)); do
    if ((queued_steps)) && past_deadline; then
      left_out+=("${waiting[@]}" "${computing[@]}") waiting=() computing=()
    elif ((${#waiting[@]} && live < cores)); then
      start_check "${waiting[0]}" 0
      lane[${waiting[0]}]=live live=$((live + 1)) waiting=("${waiting[@]:1}")
    elif ((${#computing[@]} && busy < cores && live + busy <= cores)); then
      start_check "${computing[0]}" 10
      lane[${computing[0]}]=busy busy=$((busy + 1)) computing=("${computing[@]:1}")
    else
      await_step
      if stopped_without_failure; then left_out+=("$name"); else report_step; fi
      ((${lane[$name]}--))
    fi
  done
  ((${#left_out[@]} == 0)) || skipped+=("for lack of time (./verify --$mode runs them): ${left_out[*]}")
}

# Prints the modules that have tests for this mode, the slowest first.
test_modules() {
  local tests
  for tests in {dist,server,agent,raft,simulator,chaos,tests/rules,scheduler,control}/src/test {,tests/}*/src/test; do
    [[ -d $tests ]] || continue
    [[ $mode != remainder ]] || grep -rqE '^ *@(io\.stoker\.testing\.)?(Seeded|Slow)' "$tests" || continue
    basename "${tests%/src/test}"
  done | awk '!seen[$0]++'
}

queue_modules() {
  local module
  for module in $(test_modules); do
    case $module in
      dist | server | agent | raft | gateway | bench) waiting+=("$module") ;;
      *) computing+=("$module") ;;
    esac
  done
  [[ $mode = quick ]] || waiting+=(slurm-calls)
}

queue_pages() {
  # Last, because a page would hold a place while it waits for the modules that use the gangs' ports.
  [[ $mode = remainder ]] || waiting+=(README.md)
  [[ $mode = quick ]] ||
    mapfile -t -O "${#waiting[@]}" waiting < <(grep -rlE --include='*.md' '^ *<!-- run[a-z=0-9 ]* -->' docs | sort)
}

test_with_maven() {
  local options=(-B -T 1C --fail-at-end -Dstoker.report=true)
  case $mode in
    quick) options+=(-Dstoker.quick=true) ;;
    remainder) options+=('-Dgroups=seeded|slow') ;;
  esac
  step "tests" mvn "${options[@]}" verify "${arguments[@]}"
}

verify_checkout() {
  local built=yes tools="gcc gcc tests of GPU telemetry against a stub driver
python3 python3-minimal jobs of the tutorials that run Python
curl curl curl commands of the docs
jq jq scripts that read JSON
torchrun python3-torch
bindfs bindfs hung file systems
mkfs.ext4 e2fsprogs full disks" linters='shellcheck shellcheck'
  case $mode in
    checks) tools=$linters ;;
    quick) skipped+=("lint, slow tests, most seeds, the bug bank, tutorials and Slurm's calls: ./verify --full runs them") ;;
    full) tools+=$'\n'$linters ;;
  esac
  provide "$tools"
  if ((${#arguments[@]})); then test_with_maven; else build || built=no; fi
  # Linters need no build, so one run shows their findings beside the compiler's.
  [[ $mode != checks && $mode != full ]] || computing+=(lint:{format,java,shell,python,javascript,grafana,workflows,exempt} manual)
  if [[ $built = no ]]; then
    skipped+=("all that needs a build, because it failed")
  elif [[ $mode = checks ]]; then
    mapfile -t -O "${#computing[@]}" computing < <(echo rules:design && golden_tests | sed 's|/.*||; s/^/golden:/' | uniq)
  else
    [[ $mode = quick ]] || computing+=(lint:errorprone)
    ((${#arguments[@]})) || queue_modules
    if [[ $docs = yes ]]; then queue_pages; else skipped+=("commands of README and tutorials: --no-docs"); fi
  fi
  run_checks
  skipped+=("the suites in tests/system/: ./verify --system runs them")
}
