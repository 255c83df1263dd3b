# shellcheck shell=bash disable=SC2154,SC2034 # ./verify and .ci/steps.sh set and read the variables.
# Chooses and runs the suites in tests/system/ for ./verify. docs/develop/testing.md describes their header lines.

# A file for each piece that has passed: the time, the hash of its inputs, and the duration.
records=$STOKER_CACHE/suites/passed
all_pieces=()
declare -A piece_seconds=() piece_lanes=() piece_arguments=() piece_inputs=()

header() { sed -n "s/^# $2: //p" "tests/system/${1%%:*}.sh"; }

read_pieces() {
  local file suite name seconds mode words piece
  for file in tests/system/*.sh; do
    [[ -x $file ]] || continue
    suite=$(basename "$file" .sh)
    while read -r name seconds mode words; do
      [[ $seconds =~ ^[0-9]+s$ && $mode =~ ^(shared|alone)$ ]] ||
        misuse "$file: expected '# piece: NAME 240s shared|alone ARGUMENT...'; found '$name $seconds $mode'"
      piece=$suite:$name
      piece=${piece%:all}
      all_pieces+=("$piece")
      piece_seconds[$piece]=${seconds%s} piece_arguments[$piece]=$words piece_lanes[$piece]=2
      [[ $mode != shared ]] || piece_lanes[$piece]=1
    done < <(header "$suite" piece | grep . || echo all 300s alone)
  done
  mkdir -p target && read_files && read_versions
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

# Prints each piece of $part with `due` or `unchanged`, and its last pass. Those that passed longest ago come first.
plan() {
  local i piece passed_at inputs state last head
  head=$(git rev-parse HEAD 2>/dev/null)
  for ((i = ${part%/*} - 1; i < ${#all_pieces[@]}; i += ${part#*/})); do
    piece=${all_pieces[i]} passed_at=0 state=due last="has not passed on this machine"
    if [[ -s $records/$piece ]]; then
      read -r passed_at inputs _ <"$records/$piece"
      last="passed $(date -d "@$passed_at" '+%F %R')"
      [[ $all = yes || $inputs != "$(hash_inputs "$piece")" || $inputs = none ]] || state=unchanged
    fi
    echo "$passed_at $(sha256sum <<<"$head $piece" | cut -c 1-12) $piece $state $last"
  done | LC_ALL=C sort -k 1,1n -k 2,2 | cut -d' ' -f 3-
}

# Sets $pieces to those that are due, without the suite $except.
select_due_pieces() {
  local piece state unchanged=()
  pieces=()
  while read -r piece state _; do
    [[ $piece != "$except" ]] || continue
    if [[ $state = due ]]; then pieces+=("$piece"); else unchanged+=("$piece"); fi
  done < <(plan)
  ((${#unchanged[@]} == 0)) || skipped+=("what has passed with the same inputs (--all runs it): ${unchanged[*]}")
  group_pieces
}

# A lane idles before each piece that runs alone, so those of the pieces that will fit go together, and first.
group_pieces() {
  local piece lane_seconds=0 alone=() shared=() late_alone=() late_shared=()
  for piece in "${pieces[@]}"; do
    lane_seconds=$((lane_seconds + $(estimate "$piece") * piece_lanes[$piece]))
    case $((deadline == 0 || SECONDS + lane_seconds / 2 < deadline))/${piece_lanes[$piece]} in
      1/2) alone+=("$piece") ;;
      1/1) shared+=("$piece") ;;
      0/2) late_alone+=("$piece") ;;
      0/1) late_shared+=("$piece") ;;
    esac
  done
  pieces=("${alone[@]}" "${shared[@]}" "${late_shared[@]}" "${late_alone[@]}")
}

# Prints how long a piece took last time on this machine, else what its header says.
estimate() {
  grep -soE ' [0-9]+$' "$records/$1" | tr -d ' ' | grep . || echo "${piece_seconds[$1]}"
}

start_piece() {
  local words limit=$((piece_seconds[$1] * 4 + 600))
  read -r -a words <<<"${piece_arguments[$1]}"
  repeat[$1]="./verify --system $1"
  start "$1" "$limit" "tests/system/${1%%:*}.sh" "${words[@]}"
  free_lanes=$((free_lanes - piece_lanes[$1]))
}

finish_piece() {
  local inputs tool
  await_step
  free_lanes=$((free_lanes + piece_lanes[$name]))
  # One that hangs comes early in the next run, and fails there at its own timeout.
  if stopped_without_failure; then
    left_out+=("$name")
    return
  fi
  report_step
  ((code == 0)) || { rm -f "$records/$name" && return; }
  read_files
  inputs=$(hash_inputs "$name")
  # A pass proves less if a file changed meanwhile, or if it left out what CI would have demanded.
  [[ $inputs = "${piece_inputs[$name]}" ]] || inputs=none
  if [[ -z ${CI:-} ]] && grep -qa '^skipped: ' "$(output_of "$name")"; then inputs=none; fi
  while read -r tool _; do has_tool "$tool" || inputs=none; done < <(header "$name" needs)
  echo "$(date +%s) $inputs $seconds" >"$records/$name"
}

# Runs $pieces in their order, two at a time where both are `shared`, until the second $deadline unless that is 0.
run_pieces() {
  local piece free_lanes=2 left_out=()
  ((${#pieces[@]})) || return
  mkdir -p "$records" || exit 2
  provide "$(echo git git; for piece in "${pieces[@]}"; do header "$piece" needs; done)"
  read_versions
  # Before the build, so that no pass is recorded for sources that were not built.
  for piece in "${pieces[@]}"; do piece_inputs[$piece]=$(hash_inputs "$piece"); done
  build --optimize || return
  # Without hosts of their own, suites would bind the same ports.
  tests/system/test-host --check >/dev/null || for piece in "${pieces[@]}"; do piece_lanes[$piece]=2; done
  for piece in "${pieces[@]}"; do
    if [[ $piece = faults && $faults = no ]]; then
      skipped+=("faults: --no-faults")
      continue
    fi
    while fits "$piece" && ((free_lanes < piece_lanes[$piece])); do finish_piece; done
    if fits "$piece"; then start_piece "$piece"; else left_out+=("$piece"); fi
  done
  while ((${#step_name[@]})); do finish_piece; done
  ((${#left_out[@]} == 0)) || skipped+=("for lack of time: ./verify --system ${left_out[*]}")
}

fits() { ((deadline == 0 || SECONDS + $(estimate "$1") * 11 / 10 < deadline)); }
