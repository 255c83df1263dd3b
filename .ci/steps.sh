# shellcheck shell=bash disable=SC2154 # ./verify sets log, install and deadline.
# Runs the steps of ./verify, several at a time, and sums up their output. A step may print lines `skipped: REASON`,
# `failure: TEXT` and `total: PASSED FAILED SKIPPED`, and exits with 77 when it left out everything.

skipped=() failed=() passed_steps=0 failure_code=1
# Lines of step, tab and reason, for what steps left out.
skipped_in_steps=()
progress_seconds=30
# By process id, for each running step.
declare -A step_name=() step_began=()
# By name: the command that repeats a step.
declare -A repeat=()
# By name, for each step that the deadline stopped: how many lines of failures it had printed until then.
declare -A failures_at_stop=()
outputs=${log%.log}

output_of() { echo "$outputs/${1//[^[:alnum:].-]/_}.log"; }

# Starts a program in a process group of its own: start NAME TIMEOUT_SECONDS COMMAND...
start() {
  # A background command would ignore INT and QUIT, and so would the programs that tests send these to.
  timeout --kill-after 30 "$2" env --default-signal "${@:3}" >"$(output_of "$1")" 2>&1 </dev/null &
  step_name[$!]=$1 step_began[$!]=$SECONDS
  [[ -n ${repeat[$1]:-} ]] || repeat[$1]=$(printf '%q ' "${@:3}")
}

print_progress() {
  local pid classes running=""
  for pid in "${!step_name[@]}"; do
    classes=$(grep -ac '^time: [^#]*$' "$(output_of "${step_name[$pid]}")") || classes=""
    running+="${running:+, }${step_name[$pid]} ($((SECONDS - step_began[$pid])) s${classes:+, $classes classes done})"
  done
  echo "running $running${queued_steps:+; $queued_steps more to start}"
}

past_deadline() { ((deadline && SECONDS >= deadline)); }

# The failures are counted first, because tests also fail when their servers are stopped.
stop_for_deadline() {
  local pid step
  for pid in "${!step_name[@]}"; do
    step=${step_name[$pid]}
    [[ -z ${failures_at_stop[$step]:-} ]] || continue
    failures_at_stop[$step]=$(grep -ac '^failure: ' "$(output_of "$step")")
    kill "$pid" 2>/dev/null || unset "failures_at_stop[$step]"
  done
}

stopped_without_failure() { [[ ${failures_at_stop[$name]:-} = 0 ]]; }

# Waits until a step ends, and sets $name, $code and $seconds. The deadline stops all steps.
await_step() {
  local pid printed_at=$SECONDS
  while :; do
    for pid in "${!step_name[@]}"; do
      kill -0 "$pid" 2>/dev/null && continue
      wait "$pid"
      code=$? name=${step_name[$pid]} seconds=$((SECONDS - step_began[$pid]))
      unset "step_name[$pid]" "step_began[$pid]"
      { printf '\n== %s\n' "$name" && cat "$(output_of "$name")"; } >>"$log"
      return
    done
    if past_deadline; then stop_for_deadline; fi
    if ((SECONDS - printed_at >= progress_seconds)); then
      print_progress
      printed_at=$SECONDS
    fi
    sleep 0.2
  done
}

timed_out() { ((code == 124 || code == 137)); }

# Prints and counts the result of the step that has just ended.
report_step() {
  local output reason result=ok
  output=$(output_of "$name")
  while IFS= read -r reason; do skipped_in_steps+=("$name"$'\t'"$reason"); done < <(sed -n 's/^skipped: //p' "$output" | uniq)
  if ((code == 0)); then
    passed_steps=$((passed_steps + 1))
  elif ((code == 77)) && [[ -z ${CI:-} ]]; then
    result=skipped
  else
    result=FAILED failed+=("$name")
    if timed_out; then echo "failure: stopped after $seconds s; its output is in $output" >>"$output"; fi
    if ((code == 77)); then echo "failure: CI needs every tool: $(grep '^skipped: ' "$output")" >>"$output"; fi
  fi
  printf '%-7s %s (%d s)%s\n' "$result" "$name" "$seconds" "$(count_tests "$output")"
  # A run that is stopped at a time limit never prints the summary.
  [[ $result != FAILED ]] || explain "$output" | head -n 25 | cut -c 1-200 | sed 's/^/  | /'
}

# Runs one step to its end, while no other runs: step NAME COMMAND...
step() {
  local deadline=0
  start "$1" 3h "${@:2}"
  await_step
  report_step
  ((code == 0))
}

# Nothing can be tested after a failure here, which ./verify tells by its exit code: build [OPTION]
build() { step build .ci/build "$@" || { failure_code=3 && return 1; }; }

stop_steps() {
  ((${#step_name[@]} == 0)) || kill "${!step_name[@]}" 2>/dev/null
  wait
}

count_tests() {
  awk '/^total: [0-9]+ [0-9]+ [0-9]+$/ { tests += $2 + $3 + $4; failures += $3; skips += $4 }
    END { if (tests) printf ": %d JUnit tests, %d failed, %d skipped", tests, failures, skips }' "$1"
}

# Prints the failed tests of a step, else Maven's errors, else the end of its output.
explain() {
  sed -n 's/^failure: //p' "$1" | grep -a '' || grep -a -m 60 '^.\{0,10\}\[ERROR\]' "$1" || tail -n 80 "$1"
}

# Keeps 25 indented lines below each failure, so that a long one does not push the others out of sight: shorten FILE
shorten() { awk -v file="$1" '!/^ / { n = 0 } ++n <= 26; n == 27 { print "    ... the rest is in " file }'; }

# Installs what is missing, where it may. Takes lines of: tool, Debian package, what is lost without it.
provide() {
  local tool package purpose missing
  mapfile -t missing < <(while read -r tool package _; do has_tool "$tool" || echo "$package"; done <<<"$1" | sort -u | grep .)
  if ((${#missing[@]})) && [[ $install = yes && $(id -u) = 0 ]] && command -v apt-get >/dev/null; then
    echo "installing Debian packages: ${missing[*]}"
    export DEBIAN_FRONTEND=noninteractive
    {
      apt-get update -qq
      # One package that cannot be installed must not keep the others out.
      apt-get install -y -qq --no-install-recommends "${missing[@]}" ||
        for package in "${missing[@]}"; do apt-get install -y -qq --no-install-recommends "$package"; done
    } >>"$log" 2>&1
  fi
  while read -r tool package purpose; do
    if [[ -z $purpose ]] || has_tool "$tool"; then continue; fi
    if [[ -z ${CI:-} ]]; then
      skipped+=("$purpose: no $tool (Debian package $package)")
    else
      failed+=("tool $package")
      repeat[tool $package]="apt-get install $package"
      echo "failure: CI needs every tool: no $tool for $purpose" >"$(output_of "tool $package")"
    fi
  done <<<"$1"
}

# Prints the four reasons for which steps skipped most, and counts the others. JUnit's end in `(COUNT in CLASSES)`.
summarize_skips() {
  printf '%s\n' "${skipped_in_steps[@]}" | awk -F '\t' 'NF {
      reason = $2; count = 1
      if (match(reason, / \([0-9]+ in [^()]*\)$/)) { count = substr(reason, RSTART + 2) + 0; reason = substr(reason, 1, RSTART - 1) }
      if (!seen[reason, $1]++) steps[reason] = steps[reason] ", " $1
      counts[reason] += count
    }
    END { for (reason in counts) print counts[reason] " in " substr(steps[reason], 3) ": " reason }' |
    sort -rn | awk -v file="$log" 'NR <= 4 { print "skipped " substr($0, 1, 160); next } { others += $1 }
      END { if (others) print "skipped " others " for " (NR - 4) " more reasons: grep ^skipped: " file }'
}

# Failures come last, because a CI service may show only the end of the output. They are kept in the files `failures`
# and `counts`, from which .ci/run makes one summary of its stages. Fails when a step did.
summarize() {
  local what result=green
  if grep -qa '^time: ' "$log"; then
    what=$(sed -n 's/^time: /  /p' "$log" | sort -rn | head -n 30)
    printf '\nslowest tests:\n%s\n' "$what" >>"$log"
  fi
  summarize_skips
  for what in "${skipped[@]}"; do echo "skipped $what"; done
  for what in "${failed[@]}"; do
    echo "FAILED  $what"
    explain "$(output_of "$what")" | shorten "$(output_of "$what")" | cut -c 1-500 | sed 's/^/  | /'
    echo "  repeat: ${repeat[$what]% }"
  done | tee "$outputs/failures"
  echo "$passed_steps ${#failed[@]}" >"$outputs/counts"
  ((${#failed[@]} == 0)) || result="FAILED (${failed[*]})"
  echo "steps: $passed_steps passed, ${#failed[@]} failed"
  echo "$result after $SECONDS s$(count_tests "$log")"
  ((${#failed[@]} == 0)) || return "$failure_code"
}
