#!/bin/sh
# Runs a job's `setup` unless this node has its result, and then becomes the job's program.
# usage: setup.sh PROGRAM [ARGUMENT...]
#
# Images may lack flock, so the lock is a named pipe: its readers get EOF once every process of its
# holder has ended. Try N is held by whoever makes the link lock.N, after try N-1 has ended.
#
# Files of an entry:
#   done        the setup has succeeded
#   only-for    the worker that holds a part of the result; others run the setup in an entry of their own
#   made        what the setup left in a working directory that outlasts the job
#   checksums   of the files that the setup made; `checked` tells when those of a large entry were last compared
#   damaged     a file differs from its checksum, so the agent gives later workers a new entry
#   superseded  the same command has run with other inputs since
_entry=${STOKER_SETUP_DIR%/*} _worker=${STOKER_NOTIFY%/*} _own=$STOKER_TMPDIR/.setup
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
    if [ ! -L "$_entry/lock.$((_try + 1))" ] && [ ! -e "$_entry/ended.$_try" ]; then
        _holder=$(readlink "$_lock")
        [ "${_holder%%.*}" = "$STOKER_JOB_ID" ] ||
            _say "job ${_holder%%.*} began the same setup on this node; waiting while it runs (see \`stoker logs ${_holder%%.*}\`)"
    fi
    # shellcheck disable=SC2094 # Without a writer, opening it to read would block.
    exec 9<>"$_lock" 8<"$_lock" 9>&-
    # A daemon of a setup that succeeded may keep the pipe open, so one line is passed from waiter to waiter.
    [ -e "$_entry/done" ] || { read -r _ <&8 && echo 1<>"$_lock"; }
}

# Prints the files of the worker's directory, without logs and the by-products of installers.
_list_worker() (
    cd "$_worker/work" || exit
    _wheel=none
    if ls -d build/bdist.* >/dev/null; then _wheel=./build; fi
    find . \( -name __pycache__ -o -name '*.egg-info' -o -name '*.log' -o -path ./.cache/pip -o -path ./.cache/uv \
        -o -path "$_wheel/lib*" -o -path "$_wheel/bdist.*" -o -path "$_wheel/temp.*" \) -prune \
        -o -path ./.cache -o -path "$_wheel" -o \( -type d -o -name '*.out' -o -name '*.err' \) -print \
        -o -exec stat -c '%n %i %s %a %y' {} + || echo "unknown $1"
) 2>/dev/null

# Prints the files of the worker's temporary directory, which may be its /tmp too. Leaves out the agent's own files,
# and what tools leave there: logs, locks, compilers' caches and files with random names.
_list_temporary() (
    cd "$STOKER_TMPDIR" || exit
    find . -xdev \( -path ./.setup -o -path './.ranks*' -o -path './.stoker-text-*' -o -path './.api-token*' -o -path ./rank-states -o -path ./mps \
        -o -name '*.log' -o -name '*.lock' -o -path './hsperfdata_*' -o -path './*-compile-cache*' \
        -o -path './torchinductor_*' -o -name 'tmp.??????????' -o -name 'tmp????????' -o -name '.tmp??????' \
        -o -path './pip-*-????????' \) -prune -o -print
) 2>/dev/null

# Prints the entries of a working directory outside the worker's. It may be too large to search.
_list_shared() {
    case $(pwd -P)/ in "$(cd "$_worker" && pwd -P)"/*) return ;; esac
    for _name in "$PWD"/* "$PWD"/.[!.]*; do
        case $_name in *.out | *.err | *.log) ;; *) [ ! -e "$_name" ] || printf '%s\n' "$_name" ;; esac
    done
}

_is_empty() { [ -z "$(ls -A "$STOKER_SETUP_DIR")" ]; }

# An editable install would make later jobs import this worker's copy of the code.
_links_to_worker() {
    _site=$STOKER_SETUP_DIR
    grep -qsF "/${_worker##*/}/work" "$_site"/lib/python*/site-packages/*.pth "$_site"/*/lib/python*/site-packages/*.pth \
        "$_site"/lib/python*/site-packages/__editable__* "$_site"/*/lib/python*/site-packages/__editable__*
}

# A link or a small file near the top that names this worker's directories would lead later jobs there.
_names_worker() {
    set -- -e "/${_worker##*/}/work" -e "/${_worker##*/}/tmp" -e "$STOKER_TMPDIR"
    {
        find "$STOKER_SETUP_DIR" -maxdepth 3 -type l -exec sh -c 'for _link; do readlink "$_link"; done' sh {} +
        find "$STOKER_SETUP_DIR" -maxdepth 2 -type f -size -64 ! -name '*.log' -exec cat {} +
    } 2>/dev/null | grep -qF "$@"
}

# Only this container has what was installed into it. Caches of installers do not count.
_changed_container() {
    _is_empty && [ ! -s "$_entry/made" ] && return
    [ -n "$(find / -xdev \( -path "$_worker" -o -path "$_entry" -o -path /tmp -o -path /run -o -path /var/tmp -o -path /var/log \
        -o -name .cache -o -name __pycache__ -o -name .conda -o -name pkgs -o -name .npm \) -prune \
        -o -type f -newer "$_own/told" -print 2>/dev/null | head -n 1)" ]
}

# A setup sees no variable of a rank, and a cached one none of a job, task or worker.
_setup() (
    _command=$STOKER_SETUP_COMMAND _hidden=${STOKER_SETUP_HIDDEN-}
    [ -z "$_keyed" ] || _hidden="$_hidden $(env | sed -n 's/^\([A-Za-z_][A-Za-z0-9_]*\)=.*/\1/p' |
        grep -E '^(STOKER|SLURM|PMIX?)_|_VISIBLE_DEVICES$|^(LOCAL_)?(RANK|WORLD_SIZE)$' | grep -vxE 'STOKER_(SETUP_DIR|TMPDIR)')"
    # shellcheck disable=SC2086 # A list of names.
    unset STOKER_SETUP_HIDDEN $_hidden
    STOKER_SHELL_TEXT=$_command exec "${0%/*}/stoker-shell" -c '' setup </dev/null >&2
)

# A pipeline ends with 0 although the kernel has killed a part of it, and its result may be incomplete.
_had_memory_kill() {
    set --
    while IFS=: read -r _ _kind _group; do
        case $_kind in
            memory) set -- "$@" "/sys/fs/cgroup/memory$_group/memory.oom_control" ;;
            '') set -- "$@" "/sys/fs/cgroup$_group/memory.events" ;;
        esac
    done </proc/self/cgroup
    grep -qs '^oom_kill [1-9]' "$@" </dev/null
} 2>/dev/null

_run() {
    [ "$_entry" != "$_own" ] || { _setup; return; }
    _files=$(_list_worker before; _list_temporary)
    { echo /; _list_shared; } >"$_entry/before"
    _setup || return
    {
        _list_shared | grep -vxFf "$_entry/before"
        _list_shared | while IFS= read -r _name; do
            if [ -e "$_name/pyvenv.cfg" ] || [ -e "$_name/conda-meta" ]; then printf '%s\n' "$_name"; fi
        done
    } >"$_entry/made"
    if [ "$(_list_worker after; _list_temporary)" != "$_files" ] || _links_to_worker || _names_worker || _had_memory_kill ||
        { [ -n "$STOKER_SETUP_CONTAINED" ] && _changed_container; }; then
        printf '%s\n' "$_worker" >"$_entry/only-for"
    fi
}

# Programs write to logs, locks and the index of git while they only read. BusyBox cannot list a name with a line feed.
_record_checksums() (
    cd "$STOKER_SETUP_DIR" || exit
    find . -type f ! -name '*.log' ! -name '*.lock' ! -path '*/.git/index' ! -path '*
*' -exec md5sum {} + >"$_entry/checksums" || rm -f "$_entry/checksums"
    _size=$(du -sk .)
    [ "${_size%%[!0-9]*}" -le 16384 ] || true >"$_entry/checked"
) 2>/dev/null

# Only one worker a day reads a large entry.
_is_intact() {
    [ ! -e "$_entry/damaged" ] || return
    [ -s "$_entry/checksums" ] || return 0
    if [ -e "$_entry/checked" ]; then
        [ -n "$(find "$_entry/checked" -mtime +0)" ] || return 0
        true >"$_entry/checked"
        _say "comparing this node's cache with its checksums, as one job does each day"
    fi
    _changed=$(cd "$STOKER_SETUP_DIR" && LC_ALL=C md5sum -c "$_entry/checksums" 2>/dev/null | grep -v ': OK$' | head -n 1)
    [ -n "$_changed" ] || return 0
    _changed=${_changed#./}
    _say "$STOKER_SETUP_DIR/${_changed%: *} is not as the setup left it; check the disk, and that no job writes there"
    true >"$_entry/damaged"
    return 1
}

_fill() {
    trap '' USR1 USR2
    _try=0
    until [ -e "$_entry/done" ]; do
        _try=$((_try + 1))
        _lock=$_entry/lock.$_try
        _claim || { _await; continue; }
        [ ! -e "$_entry/done" ] || break
        mkdir -p "$_own/told"
        _say "$1"
        chmod -R u+rwx "$STOKER_SETUP_DIR" 2>/dev/null
        rm -rf "$STOKER_SETUP_DIR" "$_entry/only-for" "$_entry/superseded" "$_entry/checksums" "$_entry/checked" &&
            mkdir "$STOKER_SETUP_DIR" || exit 126
        _run
        _code=$?
        true >"$_entry/ended.$_try"
        [ "$_code" = 0 ] || exit "$_code"
        [ "$_entry" = "$_own" ] || [ -e "$_entry/only-for" ] || _record_checksums
        # After a loss of power the mark must not be there without the files.
        [ "$_entry" = "$_own" ] || sync -f "$_entry" 2>/dev/null || sync
        true >"$_entry/done" || exit 126
        echo >&9
        _say "finished"
    done
}

# Returns once the entry is filled: _require MESSAGE
_require() {
    [ ! -e "$_entry/done" ] || return 0
    true >"$STOKER_TMPDIR/.in-setup"
    _stopped=
    trap : USR1 USR2
    trap _stopped=1 HUP INT TERM
    (_fill "$1")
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
    [ ! -e "$_worker/stopped" ] || exit 143
}

_lost_a_file() {
    [ -e "$_entry/made" ] || return
    while IFS= read -r _name; do [ -e "$_name" ] || return 0; done <"$_entry/made"
    return 1
}

_is_for_another() { [ -e "$_entry/only-for" ] && read -r _name <"$_entry/only-for" && [ "$_name" != "$_worker" ]; }

# _move_to ENTRY: the agent has put another entry on the PATH.
_move_to() {
    # shellcheck disable=SC2123
    case $PATH in *"$STOKER_SETUP_DIR"/*) PATH=${PATH%%"$STOKER_SETUP_DIR"/*}$1/files/${PATH#*"$STOKER_SETUP_DIR"/} ;; esac
    _entry=$1 STOKER_SETUP_DIR=$1/files
}

# The agent names an entry in the worker's own directory for a setup that is not cached.
_keyed=yes
[ "$_entry" != "$_own" ] || _keyed=
# A worker's later ranks and steps keep the decision of its first.
if [ "$_entry" = "$_own" ]; then
    mkdir -p "$_own/told" || exit 126
    _require "running for this worker; to cache it, name the files that it depends on, as in \`setupKey: [requirements.txt]\`"
elif [ ! -e "$_own/ready" ]; then
    mkdir -p "$_own" || exit 126
    if [ -e "$_entry/done" ] && [ ! -d "$STOKER_SETUP_DIR" ]; then rm -f "$_entry/done"; fi
    if [ -e "$_entry/done" ] && [ ! -e "$_entry/only-for" ] && _is_empty; then
        if [ -e "$_entry/superseded" ] || _lost_a_file; then rm -f "$_entry/done"; fi
    fi
    if [ -e "$_entry/done" ] && ! _is_intact; then true >"$_own/used"; fi
    _require "running once for this node, in $STOKER_SETUP_DIR"
    if _is_for_another || _lost_a_file || { [ -e "$_entry/superseded" ] && [ -s "$_entry/made" ] && [ ! -e "$_own/told" ]; }; then true >"$_own/used"; fi
fi
if [ -e "$_own/used" ]; then
    _why="only \$STOKER_SETUP_DIR is cached and this setup needs files outside it"
    [ ! -e "$_entry/damaged" ] || _why="this node's cache has changed"
    _move_to "$_own"
    _require "running again, because $_why"
elif mkdir "$_own/told" 2>/dev/null; then
    _say "skipped, using this node's cache $STOKER_SETUP_DIR"
fi
true >>"$_own/ready"
case :$PATH: in *":$STOKER_SETUP_DIR/bin:"*) ;; *) PATH=$STOKER_SETUP_DIR/bin:$PATH ;; esac
exec "$@"
