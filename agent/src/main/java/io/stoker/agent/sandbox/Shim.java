package io.stoker.agent.sandbox;

import io.stoker.agent.cgroup.MemoryReserve;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The tiny shell program that stands between the agent and each worker, so that a worker's end is
/// written down even when no agent lives to see it.
///
/// It leads a session and a process group of its own. It claims the worker by making the file
/// `pid`, which only one can make: an agent that finds no such file makes it itself, and then this
/// worker can no longer start. It joins the worker's control groups, runs the program, writes what
/// it used into `cpu` and the code into `exit`, and ends whatever the program left behind in the
/// group, itself included. Signals to the group reach the program; the shim only survives them. The
/// program's words arrive as arguments: nothing is ever pasted into shell text. Variables that it
/// sets before the program starts begin with `_`, here and in the other wrappers: a shell would
/// overwrite an exported `dir` or `log` of the job.
///
/// If a client is attached, the shim holds the worker's pipes open: see `agent.pipe`. At the end it
/// saves what they still hold, in case no agent is there to read it. A wrapper's own messages
/// belong on standard error, which that client keeps apart from the program's output. Without a
/// client, the program prints into a [LogCopier].
///
/// During a stop, other processes may still be saving when the program ends. The shim then writes
/// `code` instead of `exit` and pauses until [StopSignals] kills it. While it exists, the group id
/// cannot be reused, and the lease guard and a new agent treat the worker as running.
public final class Shim {
    private static final String TEXT =
            """
            _dir=$1; _most=$2; _joins=$3; shift 3
            set -C
            read -r _stat < /proc/self/stat
            { printf '%s\\n' "$_stat" > "$_dir/pid"; } 2>/dev/null || exit 125
            set +C
            while [ "$_joins" -gt 0 ]; do
              echo $$ > "$1" || echo "stoker: could not join the control group $1" >&2
              shift; _joins=$((_joins - 1))
            done
            [ "$_most" = 0 ] || ulimit -u "$_most" 2>/dev/null || ulimit -p "$_most" 2>/dev/null
            if [ -n "$_latest" ] && read -r _up _ < /proc/uptime && [ "${_up%.*}" -ge "$_latest" ]; then
              set -- /bin/sh -c 'echo "stoker: the start was blocked for longer than the lease" >&2; exit 126'
            fi
            if [ -p "$_dir/stdin/release" ]; then (
              trap '' HUP INT QUIT TERM USR1 USR2 ALRM
              exec 6<>"$_dir/stdin/release" 7<>"$_dir/stdin/pipe"
              read -r _ <&6 &
            ) fi
            START_COPY
            _pipes=
            if [ -p "$_dir/pipes/out" ]; then _pipes=out; exec 8<>"$_dir/pipes/out" 9>&8; fi
            if [ -p "$_dir/pipes/err" ]; then _pipes='out err'; exec 9<>"$_dir/pipes/err"; fi
            _stop=
            trap : HUP INT QUIT USR1 USR2 ALRM
            trap _stop=1 TERM
            if [ -n "$_stop" ]; then code=143
            elif [ -n "$_pipes" ]; then (exec "$@" >&8 2>&9 8>&- 9>&-); code=$?
            else "$@"; code=$?
            fi
            times > "$_dir/cpu"
            FLUSH_COPY
            if [ -n "$_stop" ] || [ -e "$_dir/stopped" ]; then
              printf '%s\\n' "$code" > "$_dir/code" && while :; do kill -STOP $$; done
            fi
            for _pipe in $_pipes; do
              _pipe=$_dir/pipes/$_pipe
              command -p dd if="$_pipe" of="$_pipe.rest" iflag=nonblock bs=1M count=1 2>/dev/null
            done
            { read -r _boot < /proc/sys/kernel/random/boot_id && read -r _up _ < /proc/uptime &&
              echo "$_boot $_up $code" > "$_dir/ended"; } 2>/dev/null
            printf '%s\\n' "$code" > "$_dir/exit" || command -p ln -s "$code" "$_dir/exit-link"
            kill -KILL 0
            """
                    .replace("START_COPY\n", LogCopier.START)
                    .replace("FLUSH_COPY\n", LogCopier.FLUSH);

    private Shim() {}

    /// {@return the command that runs `argv` under the shim}
    ///
    /// @param directory the worker's directory
    /// @param processesOfUser processes and threads that its user may have in all, 0 for no such
    ///   limit
    /// @param joins `cgroup.procs` files to join, in order
    /// @param argv the program, as an absolute path, and its arguments
    public static List<String> command(
            Path directory,
            long memoryMib,
            int processesOfUser,
            List<Path> joins,
            List<String> argv) {
        List<String> command = new ArrayList<>();
        command.addAll(
                List.of(
                        "setsid",
                        "/bin/sh",
                        "-c",
                        MemoryReserve.raiseOomScore(memoryMib) + TEXT,
                        "stoker-worker"));
        command.add(directory.toString());
        command.add(Integer.toString(processesOfUser));
        command.add(Integer.toString(joins.size()));
        joins.forEach(join -> command.add(join.toString()));
        command.addAll(argv);
        return command;
    }

    /// The guard cannot find a process that a stalled disk blocks before it becomes the shim.
    ///
    /// @return such a command that runs no program after this time in `/proc/uptime`
    public static List<String> startingBy(long uptimeMillis, List<String> command) {
        return beginningWith("_latest=" + uptimeMillis / 1_000, command);
    }

    /// {@return such a command that sets the limits of open files for itself and the program}
    static List<String> withOpenFiles(long soft, long hard, List<String> command) {
        return beginningWith(
                "ulimit -n " + hard + " && ulimit -S -n " + soft + " || exit 126", command);
    }

    private static List<String> beginningWith(String line, List<String> command) {
        var changed = new ArrayList<>(command);
        int text = command.indexOf("-c") + 1;
        changed.set(text, line + "\n" + command.get(text));
        return changed;
    }

    /// What the program left behind may be a client of MPS, whose GPU work must be ended first.
    ///
    /// @return such a command that leaves killing the rest of its group to the agent
    public static List<String> leavingItsGroup(List<String> command) {
        var changed = new ArrayList<>(command);
        int text = command.indexOf("-c") + 1;
        changed.set(text, command.get(text).replace("kill -KILL 0", "kill -KILL $$"));
        return changed;
    }

    /// {@return such a command for who makes the session himself}
    static List<String> inItsSession(List<String> command) {
        return command.subList(1, command.size());
    }
}
