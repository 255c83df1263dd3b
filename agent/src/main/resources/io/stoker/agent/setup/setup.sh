#!/bin/sh
# Runs a job's `setup` unless this node has its result, and then becomes the job's program.
# usage: setup.sh PROGRAM [ARGUMENT...]
#
# Images may lack flock, so the lock is a named pipe: its readers get EOF once every process of its
# holder has ended. Try N is held by whoever makes the link lock.N, after try N-1 has ended.
_entry=${STOKER_SETUP_DIR%/*}
_say() { echo "stoker: setup: $*" >&2; }

_claim() {
    [ ! -L "$_lock" ] || return
    _pipe=$STOKER_JOB_ID.$STOKER_EPOCH.$STOKER_RANK.$$.$_try
    rm -f "$_entry/$_pipe" && mkfifo "$_entry/$_pipe" || exit 126
    exec 9<>"$_entry/$_pipe"
    ln -s "$_pipe" "$_lock" 2>/dev/null && return
    exec 9>&-
    rm -f "$_entry/$_pipe"
    [ -L "$_lock" ] || exit 126
    return 1
}

_await() {
    if [ ! -L "$_entry/lock.$((_try + 1))" ] && [ ! -e "$_entry/failed.$_try" ]; then
        _holder=$(readlink "$_lock")
        [ "${_holder%%.*}" = "$STOKER_JOB_ID" ] ||
            _say "job ${_holder%%.*} began the same setup on this node; waiting while it runs (see \`stoker logs ${_holder%%.*}\`)"
    fi
    # shellcheck disable=SC2094 # Without a writer, opening it to read would block.
    exec 9<>"$_lock" 8<"$_lock" 9>&-
    # A daemon of a setup that succeeded may keep the pipe open, so one line is passed from waiter to waiter.
    [ -e "$_entry/done" ] || { read -r _ <&8 && echo 1<>"$_lock"; }
}

_fill() {
    trap '' USR1 USR2
    _try=0
    until [ -e "$_entry/done" ]; do
        _try=$((_try + 1))
        _lock=$_entry/lock.$_try
        _claim || { _await; continue; }
        [ ! -e "$_entry/done" ] || break
        _say "running once for this node, in $STOKER_SETUP_DIR"
        chmod -R u+rwx "$STOKER_SETUP_DIR" 2>/dev/null
        rm -rf "$STOKER_SETUP_DIR" && mkdir "$STOKER_SETUP_DIR" || exit 126
        /bin/sh -ec "$STOKER_SETUP_COMMAND" setup </dev/null >&2 || {
            _code=$?
            true >"$_entry/failed.$_try"
            exit "$_code"
        }
        # After a loss of power the mark must not be there without the files.
        sync -f "$_entry" 2>/dev/null || sync
        true >"$_entry/done" || exit 126
        echo >&9
        _say "finished"
    done
}

if [ ! -e "$_entry/done" ]; then
    true >"$STOKER_TMPDIR/.in-setup"
    _stopped=
    trap : USR1 USR2
    trap _stopped=1 HUP INT TERM
    (_fill)
    _code=$?
    if [ -n "$_stopped" ]; then
        _say "the job was stopped before its program started; an unfinished setup runs again at the next start"
        exit 143
    elif [ "$_code" != 0 ]; then
        _say "failed with exit code $_code; nothing is cached, and it runs again at the next start"
        exit "$_code"
    fi
    rm -f "$STOKER_TMPDIR/.in-setup"
    # A request to save and stop has come meanwhile, and the program would not hear of it.
    [ ! -e "${STOKER_NOTIFY%/*}/stopped" ] || exit 143
fi
case :$PATH: in *":$STOKER_SETUP_DIR/bin:"*) ;; *) PATH=$STOKER_SETUP_DIR/bin:$PATH ;; esac
exec "$@"
