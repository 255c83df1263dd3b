package io.stoker.agent.launch;

import java.nio.file.Path;

/// Writes a batch script's output and errors into a file each, as `sbatch --error` asks, and both
/// into the log. Like [OutputFile] it runs as the job's user. It also serves a job with one file
/// whose log cannot be followed.
final class ErrorFile {
    /// The copiers are never killed here: during a stop, other processes may print after the script
    /// has ended. Such a process keeps the pipes open, so the wait for them has a limit.
    private static final String TEXT =
            """
            _pipe=$1 _output=$2 _errors=$3 _first=$4; shift 4
            writable() {
              case $1 in /dev/stdout|/dev/stderr) return 1 ;; */*) command -p mkdir -p -- "${1%/*}" 2>/dev/null ;; esac
              if [ "$_first" ]; then true > "$1"; else true >> "$1"; fi 2>/dev/null && return
              echo "stoker: $2: '$1' cannot be written; name a file in a folder that the job may write to" >&2
              exit 73
            }
            copy() { PATH=/usr/bin:/bin:$PATH; tee -a -- "$1" || echo "$1" >&5; }
            writable "$_output" output || _output=/dev/null
            writable "$_errors" error || _errors=$_output
            command -p mkfifo "$_pipe.1" "$_pipe.2" "$_pipe.end" || exit 126
            trap '' HUP INT TERM USR1 USR2
            { copy "$_output" < "$_pipe.1" & copy "$_errors" < "$_pipe.2" & } 5> "$_pipe.end" &
            exec 5< "$_pipe.end" 3> "$_pipe.1" 4> "$_pipe.2"
            command -p rm -f "$_pipe.1" "$_pipe.2" "$_pipe.end"
            trap : HUP INT TERM USR1 USR2
            if [ "$_output" -ef "$_errors" ]; then exec 4>&3; fi
            (exec "$@" >&3 2>&4 3>&- 4>&- 5<&-); code=$?
            exec 3>&- 4>&-
            PATH=/usr/bin:/bin:$PATH
            _lost=$(timeout 3 cat <&5)
            if [ "$_lost" ]; then
              echo "stoker: output: '$_lost' is incomplete: its disk or quota may be full; \\`stoker logs\\` has it all" >&2
              [ $code != 0 ] || code=74
            fi
            exit $code
            """;

    private ErrorFile() {}

    /// @param pipe the beginning of names at which the job's user can make pipes
    /// @param truncate whether the files are emptied first
    static ShellFragment copier(Path pipe, String output, String errors, boolean truncate) {
        return ShellFragment.supervising(
                "output", TEXT, pipe, output, errors, truncate ? "first" : "");
    }
}
