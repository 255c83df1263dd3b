#!/bin/sh
# Runs a job's shell text in bash, where there is one, with the results that it has in sh.
# usage: shell.sh -c|-ec TEXT NAME [ARGUMENT...]
# shellcheck disable=SC1003,SC2016,SC3028 # Bash expands these texts and has these variables.
_bash=/bin/bash _options=$1 _text=$2 _unset=''
[ -x "$_bash" ] || _bash=$(command -v bash)
case $_text in '#!/bin/sh'*) _bash= ;; esac
# The prefix below must fit into Linux's limit for one argument too.
if [ -z "$_bash" ] || [ "${#_text}" -gt 131000 ]; then exec /bin/sh "$@"; fi
shift 2

# Bash ignores or refuses assignments to these variables, unless it inherits them.
case $_text in *GROUPS=*) [ -n "${GROUPS+set}" ] || _unset=GROUPS ;; esac
case $_text in *UID=*) [ -n "${UID+set}" ] || { UID=$(id -u 2>/dev/null); export UID; } ;; esac

# Backslashes mean to echo what they mean in sh. Bash's xpg_echo would also expand the \u of JSON.
_start='shopt -s expand_aliases inherit_errexit 2>/dev/null || :
echo() {
  case ${1-} in -[eE] | -n[eE] | -[eE]n) builtin echo "$@"; return ;; esac
  [[ $* = *\\* && ${2-} != -[eE] ]] || { builtin echo "$@"; return; }
  /bin/sh -c "echo \"\$@\"" sh "$@" || { [ $? = 126 ] && builtin echo -e "$@"; }
} 2>/dev/null'
# At its first EXIT trap bash catches all signals, and the agent would ask it to save instead of its child.
_start=$_start'
trap : HUP TERM USR1 USR2 ALRM XCPU EXIT; trap - EXIT HUP TERM USR1 USR2 ALRM XCPU'
# A job must not continue without its Python environment, or without a file that another file reads with `.`.
# Bash keeps only a command's last word, so where more follows the file's name, that name is expanded again: unless
# that would run a command, or use a variable that a file which exists may have changed.
case $_text in *'. '* | *activate*)
    _start=$_start'
_stoker_failed() {
  [[ $2 = ". "* || $2 = "source "* ]] || return 0
  local _file=$1 _word="^(\"[^\"]*\"|'\''[^'\'']*'\''|[^ \"'\''])+"
  if [[ $2 = *" "*" "* && $1 != */activate ]]; then
    _file=$([[ ${2#* } =~ $_word && ${BASH_REMATCH/\$HOME\//} != *[\$\(\`\\]* ]] &&
      eval "set -- $BASH_REMATCH" && printf %s "$1") || return 0
  fi
  [[ $_file = */* && ! -e $_file && ! -e ${OLDPWD-}/$_file ]] || return 0
  [[ $2 != ". "* && $_file != */activate ]] || exit 2
}
trap "{ _stoker_failed \"\$_\" \"\$BASH_COMMAND\"; } 2>/dev/null" ERR'
    ;;
esac

# Errors of expansions and of special builtins end sh. In bash they do so only in POSIX mode, which lacks parts of
# the language of bash. So a DEBUG trap turns that mode on for single commands of the text, and checks the rest itself.
case $_text in
    '#!/bin/bash'* | '#!/usr/bin/env bash'* | *trap*' DEBUG'* | *trap*' RETURN'* | *'o posix'* | *POSIXLY_CORRECT*) ;;
    *'. '* | *'$(('* | *'${'* | *:*'>'* | *exec* | *eval* | *export* | *unset* | *readonly* | *'set -'* | *shift* | *local* | *return*)
        _start=$_start'
_stoker_is_fatal() {
  case $_c in
    *[\<\>]\(* | source\ *) false ;;
    .\ *[\(\`=?]*) ;;
    .\ *) ! (_c=${_c#. }; eval "set -- ${_c%%[<>]*}" && [[ -e $1 ]]) ;;
    *\$\(\(* | exec\ *[\<\>]* | :\ *[\<\>]* | set\ -[!-]*) ;;
    eval\ *) [[ $_c != *\$\(* ]] ;;
    *\$\{*) [[ $_c = *\$\{*([[:alnum:]_])[\ .\{\$]* ]] ;;
    *) [[ ${_stoker[5]} && $_c != *SIG* || $_c = *=* && $BASH_EXECUTION_STRING = *readonly* ]] ;;
  esac
}
# Bash takes a word in arithmetic for the name of another variable, and so for 0.
_stoker_has_numbers() {
  local IFS=" " _e=${_c#*\$\(\(} _n _v
  _e=${_e%%\)\)*}
  [[ $_c != *[\'\''\\]* && $_e != *[={[]* && $_e != *\$\(* ]] || return 0
  for _n in ${_e//[^[:alnum:]_\$#]/ }; do
    [[ $_n = [[:alpha:]_]* && $_n != *[\$#]* ]] && _v=${!_n-} || continue
    [[ $_v != [[:alpha:]_]*([[:alnum:]_]) || ${!_v+set} ]] || { _stoker[2]="$_n: $_v is not a number"; return 1; }
  done
}
# In another trap, BASH_COMMAND still names the last command.
_stoker_check() {
  local _c=$BASH_COMMAND _status=$1 _n; shift
  [[ $_c != "${_stoker[0]}" || $_c = shift* && ! $(trap -p EXIT) ]] || return 0
  _stoker[0]=$_c
  [[ ! ${_stoker[1]} ]] || { set +o posix; shopt -s expand_aliases inherit_errexit; _stoker[1]=; }
  [[ ${BASH_SOURCE[1]-$BASH_SOURCE} = "$BASH_SOURCE" ]] || return 0
  if [[ ${_stoker[4]} ]] && ((++_stoker[4] > 500)); then _stoker_posix; _stoker[3]=; return 1; fi
  case $_c in
    shift | shift\ [0-9]) _n=${_c#shift}; (($# > ${_n:-1})) || { _stoker[2]="$_c: too few arguments"; return 1; } ;;
    local\ *) [[ ${FUNCNAME[1]-} ]] || { _stoker[2]="local: not in a function"; return 1; } ;;
    return | return\ [0-9\$]*) [[ ${FUNCNAME[1]-} ]] || { _c=${_c#return}; _stoker[3]=${_c:-$_status}; return 1; } ;;
    unset\ [[:alnum:]_]*) [[ $_c != *[-.]* || $_c = *[[\$]* ]] || { _stoker[2]="$_c: bad variable name"; return 1; } ;;
    export\ *)
      [[ $_c = export\ @(-|[[:alpha:]_]*([[:alnum:]_])=)* || $_c = *=\(* ]] ||
        export() { unset -f export; builtin export "$@" || exit 2; } ;;
  esac
  [[ $_c != *\$\(\(* ]] || _stoker_has_numbers || return 1
  ! _stoker_is_fatal "$@" || _stoker_posix
}
_stoker_posix() { set -o posix; builtin export -n POSIXLY_CORRECT; _stoker[1]=on; }
# The last command, whether POSIX mode is on, a message, an exit code, a count of commands, and whether all commands
# need that mode. `set -a` exports no array.
_stoker=("" "" "" 2 0 "")
# The trap slows a long loop. POSIX mode replaces it there, unless that could change what the text does.
case $BASH_EXECUTION_STRING in *source* | *". "* | ?*eval* | *SIG*) _stoker[4]= ;; esac
# POSIX mode lasts until the next command starts, and bash would refuse these meanwhile.
_stoker[0]="time -p|function +[[:alnum:]_]+[-.:]|[-.:][[:alnum:]_]+ *\(\)[[:space:]]*[{(]"
((BASH_VERSINFO * 100 + BASH_VERSINFO[1] > 500)) || _stoker[0]+="|[<>]\("
[[ -o posix || $BASH_EXECUTION_STRING =~ ${_stoker[0]} ]] || {
  set -T
# Bash expands the words of a loop before the trap runs, so that mode must be on by then.
  [[ $BASH_EXECUTION_STRING = *for\ +([[:alnum:]_])\ in\ *([-[:alnum:]_\ ])\$\(\(* ]] && _stoker[5]=on && _stoker_posix
  trap "{ _stoker_check \$? \"\$@\" \"\$_\"; } 2>/dev/null ||
    { trap - DEBUG; [[ ! \${_stoker[2]} ]] || builtin echo \"\$0: \${_stoker[2]}\" >&2; eval \"\${_stoker[3]:+exit \${_stoker[3]}}\"; }" DEBUG
}'
        ;;
esac
export STOKER_SHELL_START="$_start; unset STOKER_SHELL_START $_unset"
exec "$_bash" --norc "$_options" 'eval "$STOKER_SHELL_START"; '"$_text" "$@"
