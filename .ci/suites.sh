# shellcheck shell=bash disable=SC2154 # ./verify and .ci/steps.sh set the variables.
# Chooses and runs the suites in tests/system/ for ./verify. docs/develop/testing.md describes their header lines.

# For each piece: a file in `passed` with time, commit and duration of its last pass, and one in `left-out` with a
# line for each run since then that had no time for it.
records=$STOKER_CACHE/suites
all_pieces=()
declare -A piece_seconds=() piece_lanes=() piece_arguments=()

header() { sed -n "s/^# $2: //p" "tests/system/${1%%:*}.sh"; }

read_pieces() {
  local file suite part seconds mode words piece
  for file in tests/system/*.sh; do
    [[ -x $file ]] || continue
    suite=$(basename "$file" .sh)
    while read -r part seconds mode words; do
      [[ $seconds =~ ^[0-9]+s$ && $mode =~ ^(shared|alone)$ ]] ||
        misuse "$file: expected '# piece: NAME 240s shared|alone ARGUMENT...'; found '$part $seconds $mode'"
      piece=$suite:$part
      piece=${piece%:all}
      all_pieces+=("$piece")
      piece_seconds[$piece]=${seconds%s} piece_arguments[$piece]=$words piece_lanes[$piece]=2
      [[ $mode != shared ]] || piece_lanes[$piece]=1
    done < <(header "$suite" piece | grep . || echo all 300s alone)
  done
}

# Sets $pieces to those of these suites or pieces.
select_pieces() {
  local wanted piece found
  pieces=()
  for wanted in "$@"; do
    found=${#pieces[@]}
    for piece in "${all_pieces[@]}"; do
      if [[ $piece = "$wanted" || $piece = "$wanted":* ]]; then pieces+=("$piece"); fi
    done
    ((${#pieces[@]} > found)) || misuse "--system: expected one of: ${all_pieces[*]}; found $wanted"
  done
}

# Prints the commit that the change under test begins at: where it left the main branch, else the last but one.
change_base() {
  local base
  base=$(git merge-base HEAD origin/main 2>/dev/null)
  [[ -n $base && $base != "$(git rev-parse HEAD)" ]] || base=$(git rev-parse -q --verify HEAD~1 2>/dev/null)
  echo "${base:-HEAD}"
}

# Whether a file that a suite covers has changed since a commit: touched PIECE COMMIT
touched() {
  local paths
  read -r -a paths <<<"tests/system/${1%%:*}.sh tests/system/${1%%:*} $(header "$1" covers | paste -sd' ')"
  [[ -n $({ git diff --name-only "$2" -- "${paths[@]}" && git ls-files -o --exclude-standard -- "${paths[@]}"; } 2>/dev/null) ]]
}

# Prints each piece with the reason for its place, in the order of this run.
plan() {
  local piece passed_at commit rank reason base head
  base=$(change_base) head=$(git rev-parse HEAD 2>/dev/null)
  for piece in "${all_pieces[@]}"; do
    passed_at=0 commit=$base rank=2 reason="has not passed on this machine"
    if [[ -s $records/passed/$piece ]]; then
      read -r passed_at commit _ <"$records/passed/$piece"
      reason="passed $(date -d "@$passed_at" '+%F %R')"
      git cat-file -e "$commit^{commit}" 2>/dev/null || commit=$base
    fi
    if touched "$piece" "$commit"; then rank=1 reason="touched by the change"; fi
    # Otherwise changes that touch many suites could keep the others out for ever.
    if (($(grep -sc '' "$records/left-out/$piece") + 0 >= 2)); then rank=0 reason="left out twice"; fi
    echo "$rank $passed_at $(sha256sum <<<"$head $piece" | cut -c 1-12) $piece $reason"
  done | LC_ALL=C sort -k 1,1n -k 2,2n -k 3,3 | cut -d' ' -f 4-
}

# Prints how long a piece took last time on this machine, else what its header says.
estimate() {
  grep -soE ' [0-9]+$' "$records/passed/$1" | tr -d ' ' | grep . || echo "${piece_seconds[$1]}"
}

leave_out() {
  skipped+=("$1: no time left; ./verify --system $1 runs it")
  date +%s >>"$records/left-out/$1"
}

start_piece() {
  local words limit=$((piece_seconds[$1] * 4 + 600))
  read -r -a words <<<"${piece_arguments[$1]}"
  if ((deadline && deadline - SECONDS < limit)); then limit=$((deadline - SECONDS)); fi
  start "$1" "$limit" "tests/system/${1%%:*}.sh" "${words[@]}"
  free_lanes=$((free_lanes - piece_lanes[$1]))
}

finish_piece() {
  await_step
  free_lanes=$((free_lanes + piece_lanes[$name]))
  # One that hangs comes early in the next run, and fails there at its own timeout.
  if timed_out && ((deadline && SECONDS >= deadline)); then
    leave_out "$name"
    return
  fi
  report_step
  ((code == 0)) || return
  echo "$(date +%s) $(git rev-parse -q --verify HEAD 2>/dev/null || echo none) $seconds" >"$records/passed/$name"
  rm -f "$records/left-out/$name"
}

# Runs $pieces in their order, two at a time where both are `shared`, until the second $deadline unless that is 0.
run_pieces() {
  local piece free_lanes=2
  mkdir -p "$records"/{passed,left-out} || exit 2
  provide "$(echo git git; for piece in "${pieces[@]}"; do header "$piece" needs; done)"
  step "build" .ci/build --optimize || return
  # Without hosts of their own, suites would bind the same ports.
  tests/system/test-host --check >/dev/null || for piece in "${pieces[@]}"; do piece_lanes[$piece]=2; done
  for piece in "${pieces[@]}"; do
    if [[ $piece = faults && $faults = no ]]; then
      skipped+=("faults: --no-faults")
      continue
    fi
    while fits "$piece" && ((free_lanes < piece_lanes[$piece])); do finish_piece; done
    if fits "$piece"; then start_piece "$piece"; else leave_out "$piece"; fi
  done
  while ((${#step_name[@]})); do finish_piece; done
}

fits() { ((deadline == 0 || SECONDS + $(estimate "$1") * 11 / 10 < deadline)); }
