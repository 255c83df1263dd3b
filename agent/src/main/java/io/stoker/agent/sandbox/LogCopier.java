package io.stoker.agent.sandbox;

/// The part of the [Shim] that copies the pipes of `agent.pipe.LogPipes` into files.
///
/// A copier is a subshell that runs `cat`, and ignores the signals that the shim survives. On a
/// full disk `cat` fails and is started again, so only the text that had no room is lost.
///
/// A copier ends when its pipe has no writer. A process that the program left behind may still be
/// one. Then the shim waits only until `cat` sleeps, which it does when the pipe is empty.
final class LogCopier {

    /// Runs before the shim sets its traps, and makes the pipes the shim's own outputs. Opening a
    /// pipe waits for its copier, so that one ignores signals before the program can send any.
    ///
    /// A writer that never pauses gets 200 looks. Those at a `cat` that waits for the disk do not
    /// count. `command eval` survives a fork that the worker's limit refuses.
    static final String START =
            """
            copy() {
              trap '' HUP INT QUIT TERM USR1 USR2 ALRM
              unset LD_PRELOAD LD_LIBRARY_PATH
              exec 2>&1 < "$_dir/copy/$1"
              until command -p cat; do case $? in 126|127) exit ;; esac; done
            }
            pause() { command eval 'command -p sleep 0.01'; }
            await_copy() {
              _looks=0
              while [ "$_looks" -lt 200 ] && [ -e "/proc/$1" ]; do
                _cat= _state=
                read -r _cat _ < "/proc/$1/task/$1/children"
                read -r _ _ _state _ < "/proc/${_cat:-none}/stat"
                case $_state in S) return ;; D) ;; *) _looks=$((_looks + 1)) ;; esac
                pause
              done
            }
            _out= _err=
            if [ -p "$_dir/copy/err" ]; then
              copy out >> "$_dir/output" & _out=$!
              copy err >> "$_dir/errors" & _err=$!
              exec > "$_dir/copy/out" 2> "$_dir/copy/err"
            elif [ -p "$_dir/copy/out" ]; then
              copy out & _out=$!
              [ ! -p "$_dir/flushed" ] || (
                trap '' HUP INT QUIT TERM USR1 USR2 ALRM
                { exec 2>/dev/null > "$_dir/flushed"; await_copy $_out; } &
              )
              exec > "$_dir/copy/out" 2>&1
            fi
            """;

    /// Returns when all that was printed is in the files. The usual end starts no program: without
    /// a writer the watcher stays blocked in opening the pipe, and the copier ends.
    static final String FLUSH =
            """
            watch_copy() {
              true < "$_dir/copy/$1"; await_copy $2
              while kill -VTALRM $$; do pause; done
            }
            flush() {
              command eval 'watch_copy $1 $2 &' || { await_copy $2; return; }
              wait $2; kill -KILL $!; wait $!
            }
            if [ -n "$_out" ]; then
              trap '' HUP INT QUIT TERM USR1 USR2 ALRM
              trap : VTALRM
              exec >/dev/null 2>&1
              flush out $_out
              [ -z "$_err" ] || flush err $_err
            fi
            """;

    private LogCopier() {}
}
