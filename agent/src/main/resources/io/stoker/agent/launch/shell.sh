#!/bin/sh
# Runs a job's shell text in bash, where there is one, with the results that it has in sh.
# usage: shell.sh -c|-ec TEXT NAME [ARGUMENT...]
# shellcheck disable=SC2016,SC3028 # Bash expands these texts and has these variables.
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
# A missing file after `.` ends sh. A job must not continue without its Python environment either.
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
export STOKER_SHELL_START="$_start; unset STOKER_SHELL_START $_unset"
exec "$_bash" --norc "$_options" 'eval "$STOKER_SHELL_START"; '"$_text" "$@"
