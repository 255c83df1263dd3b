#!/bin/sh
# Runs a job's shell text under `bash -e -o pipefail`, or by the rules of the interpreter in its first line.
# usage: shell.sh -c TEXT NAME [ARGUMENT...]
# STOKER_SHELL_TEXT, if set, replaces TEXT and stays out of the arguments, which every account can read.
# shellcheck disable=SC2016,SC2086,SC3028 # Bash expands these texts and has these variables.
_shell=/bin/bash _text=${STOKER_SHELL_TEXT-$2} _options=-e _strict=yes _start='unset STOKER_SHELL_START STOKER_SHELL_TEXT'
_line=${_text%%'
'*}
shift 2
[ -x "$_shell" ] || _shell=$(command -v bash)
# Linux passes no longer text in an argument or a variable, so it takes the way of other interpreters.
[ "${#_text}" -lt 131000 ] || case $_line in '#!'*) _line="$_line " ;; *) _line="#!${_shell:-/bin/sh} -e ${_shell:+-o pipefail}" ;; esac
case $_line in '#!'*)
    _options='' _strict=''
    case $_line in *' -'[a-z]*) _options=-${_line#* -} ;; esac
    case $_options in -*[!a-z]*) _options= ;; esac
    case ${_line%" $_options"} in
        '#!/bin/sh') _shell= ;;
        '#!/bin/bash' | '#!/usr/bin/env bash') ;;
        *)
# Other interpreters need a file. The ranks of a worker write it at the same time.
            _file=${STOKER_TMPDIR:-/tmp}/.stoker-text-$1
            (umask 077 && printf '%s\n' "$_text" >"$_file.$$" && mv -f "$_file.$$" "$_file") || exit 126
            unset STOKER_SHELL_TEXT
            shift
            set -f
            exec ${_line#??} "$_file" "$@"
            ;;
    esac
    ;;
esac
if [ -z "$_shell" ]; then
    [ -n "${STOKER_SHELL_TEXT+set}" ] || exec /bin/sh $_options -c "$_text" "$@"
    export STOKER_SHELL_TEXT
    exec /bin/sh $_options -c 'eval "unset STOKER_SHELL_TEXT; $STOKER_SHELL_TEXT"' "$@"
fi
[ -z "$_strict" ] || _options='-e -o pipefail'

# Bash ignores or refuses assignments to these variables, unless it inherits them.
case $_text in *GROUPS=*) [ -n "${GROUPS+set}" ] || _start="$_start GROUPS" ;; esac
case $_text in *UID=*) [ -n "${UID+set}" ] || { UID=$(id -u 2>/dev/null); export UID; } ;; esac
# At its first EXIT trap bash catches all signals, and the agent would ask it to save instead of its child.
_start=$_start'
trap : HUP TERM USR1 USR2 ALRM XCPU EXIT; trap - EXIT HUP TERM USR1 USR2 ALRM XCPU'

# A shell with a trap cannot become its last program. A single command should, and so must the first process of a
# pod, which alone gets the pod's signals.
if [ -z "${STOKER_SHELL_TEXT+set}" ]; then
    case $$:$_strict:${_text%?} in 1:* | *::*) _direct=yes ;; *[\;\&\|\$]* | *'
'*) _direct= ;; *) _direct=yes ;; esac
    export STOKER_SHELL_START="$_start"
    [ -z "$_direct" ] || exec "$_shell" --norc $_options -c 'eval "$STOKER_SHELL_START"; '"$_text" "$@"
fi
_run='eval "eval \"\$STOKER_SHELL_START\"; $STOKER_SHELL_TEXT"'
if [ -n "$_strict" ]; then
    _start='_stoker_text=("$STOKER_SHELL_TEXT")
'$_start'
_stoker_failed() {
  [[ $- = *e* && $BASH_SUBSHELL = 0 ]] || return 0
  local _lines _word _first _where="line $2" _command=$BASH_COMMAND
  if [[ -f ${BASH_SOURCE[1]-} && ${BASH_SOURCE[1]} != "$BASH_SOURCE" ]]; then
    _where+=" of ${BASH_SOURCE[1]}"
  else
    mapfile -t _lines <<<"$_stoker_text" && _command=${_lines[$2 - 1]-$_command}
  fi
  builtin printf "stoker: %s failed with exit code %s: %.200s\n" "$_where" "$1" "${_command#"${_command%%[![:space:]]*}"}" >&2
  IFS=" ;\"" builtin read -ra _lines <<<"$_command ${BASH_SOURCE[1]-}"
  for _word in "${_lines[@]}"; do
    [[ -f $_word && -r $_word ]] && LC_ALL=C IFS= builtin read -rn 256 _first <"$_word" || continue
    [[ $_word = *.sh || $_first = *"#!"* ]] && [[ $_first = *$'\''\r'\'' || $_first = $'\''\357\273\277'\''* ]] &&
      builtin printf "stoker: %s has Windows line endings (CRLF) or a byte order mark (BOM); dos2unix converts it\n" "$_word" >&2
  done
}
set -E; trap "_stoker_failed \$? \$LINENO || :" ERR'
# After an error in arithmetic bash drops the current command and goes on, so the whole text is one command: unless
# it changes how bash reads its later lines.
    case $_text in
        *alias* | *extglob*) _run='eval "eval \"\$STOKER_SHELL_START\"; $STOKER_SHELL_TEXT"$'\''\n\nexit'\' ;;
        *) _run='eval "{ eval \"\$STOKER_SHELL_START\"; $STOKER_SHELL_TEXT"$'\''\n\n}\nexit'\' ;;
    esac
fi
export STOKER_SHELL_START="$_start" STOKER_SHELL_TEXT="$_text"
exec "$_shell" --norc $_options -c "$_run" "$@"
