package io.stoker.agent.launch;

import io.stoker.agent.workdir.OutputCopy;
import io.stoker.model.OutputRules;
import io.stoker.model.feature.RefusedStarts;
import io.stoker.model.worker.Order;
import io.stoker.spec.sbatch.OptionVariables;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Writes what a worker prints into a file of its user's as well, as it comes.
///
/// A small shell program around the worker's own copies the log. It does so as the job's user, so
/// that a file's name gives no rights that the job does not have, and goes on until the worker has
/// ended, whatever signals its group gets. An image may have no `tail` that knows when to end, as
/// that of busybox; then the log is copied piece by piece. A file that cannot be made, or stays
/// incomplete, fails the worker.
public final class OutputFile {

    private static final String TEXT =
            """
            _log=$1 _file=$2 _first=$3 _copied=$4 _flushed=$5; shift 5
            case $_file in /dev/stdout|/dev/stderr) exec "$@" ;; esac
            case $_file in */*) [ -d "${_file%/*}" ] || mkdir -p -- "${_file%/*}" 2>/dev/null ;; esac
            if [ "$_first" ]; then true > "$_file"; else true >> "$_file"; fi 2>/dev/null || {
              echo "stoker: output: '$_file' cannot be written; name a file in a folder that the job may write to" >&2
              exit 73
            }
            # Before they are there: the program may signal its whole group at once.
            trap '' HUP INT TERM
            sleep 2147483647 & _end=$!
            pieces() {
              at=0 last=
              while [ -z "$last" ]; do
                kill -0 "$_end" 2>/dev/null || last=1
                size=$(wc -c < "$_log")
                if [ "$size" -gt "$at" ]; then
                  tail -c "+$((at + 1))" "$_log" | head -c "$((size - at))" || return
                  at=$size
                elif [ -z "$last" ]; then
                  sleep 0.2 2>/dev/null || sleep 1
                fi
              done
            }
            (
              trap '' QUIT USR1 USR2 ALRM
              if tail --pid=1 -c 0 /dev/null 2>/dev/null; then
                exec tail -s 0.2 -c +1 -F --pid=$_end -- "$_log" 2>/dev/null >> "$_file"
              elif command -v tail head wc sleep >/dev/null; then
                pieces 2>/dev/null >> "$_file"
              else
                echo "stoker: output: '$_file' stays empty, because the image lacks tail, head, wc or sleep" >&2
                exit 1
              fi
            ) & _copy=$!
            trap - HUP INT
            trap : TERM
            "$@"; code=$?
            [ ! -p "$_flushed" ] || (trap '' HUP INT TERM; read -r _ < "$_flushed")
            [ ! -e "${_log%/*}/stopped" ] || { wc -c < "$_log" > "$_copied"; } 2>/dev/null
            kill -KILL $_end; wait $_end 2>/dev/null
            # A change of the log wakes tail, which would otherwise look for the end after its pause.
            chmod u+r -- "$_log" 2>/dev/null; wait $_copy; _lost=$?
            # TERM interrupts the wait, and the stop then decides.
            if [ $_lost != 0 ] && [ $_lost != 143 ]; then
              echo "stoker: output: '$_file' is incomplete: its disk or quota may be full; \\`stoker logs\\` has it all" >&2
              [ $code != 0 ] || code=74
            fi
            exit $code
            """;

    private OutputFile() {}

    /// {@return what runs a program and copies its output; empty when the job asks for no file or
    /// this worker's output does not go there}
    ///
    /// @param log where the worker's output goes
    /// @param flushed a pipe that ends when the log has all that was printed; empty if the log
    ///   cannot be followed, so that the file must be written before it
    public static Optional<ShellFragment> copier(
            Order.StartWorker order, String node, Path log, Optional<Path> flushed) {
        OutputRules rules = order.spec().output();
        int place = order.gang().rankOf(order.allocation().rank());
        List<String> files = files(order, node);
        if (files.isEmpty()) {
            return Optional.empty();
        }
        boolean successor = order.joinsSurvivors() && place != order.allocation().rank();
        boolean first = RefusedStarts.restarts(order) == 0 && !rules.append() && !successor;
        String output = files.getFirst();
        if (files.size() > 1 || flushed.isEmpty()) {
            return Optional.of(
                    ErrorFile.copier(
                            log.resolveSibling("tmp/.streams"), output, files.getLast(), first));
        }
        return Optional.of(
                ShellFragment.supervising(
                        "output",
                        TEXT,
                        log,
                        output,
                        first ? "first" : "",
                        log.resolveSibling(OutputCopy.COPIED),
                        flushed.get()));
    }

    /// {@return the file for a worker's output, if any, and then that for its errors, if it is
    /// another}
    public static List<String> files(Order.StartWorker order, String node) {
        OutputRules rules = order.spec().output();
        int place = order.gang().rankOf(order.allocation().rank());
        if (rules.file().isEmpty() || place > 0 && !FilePattern.perWorker(rules.file())) {
            return List.of();
        }
        String output = name(rules.file(), order, node, place);
        String errors =
                name(
                        order.spec()
                                .environment()
                                .getOrDefault(OptionVariables.ERROR_FILE, rules.file()),
                        order,
                        node,
                        place);
        return place == 0 && !errors.equals(output) ? List.of(output, errors) : List.of(output);
    }

    /// {@return whether one file is to hold the output of all workers of a batch job}
    public static boolean isShared(OutputRules rules) {
        return !rules.file().isEmpty() && !FilePattern.perWorker(rules.file());
    }

    private static String name(String pattern, Order.StartWorker order, String node, int place) {
        Map<String, String> fields = SlurmVariables.identity(order);
        fields.put("SLURMD_NODENAME", node);
        fields.put("SLURM_NODEID", Integer.toString(place));
        fields.put("SLURM_PROCID", Integer.toString(place));
        if (SlurmVariables.fromJobFile(order)) {
            fields.putIfAbsent("SLURM_ARRAY_TASK_ID", "0");
        }
        return FilePattern.fill(pattern, fields);
    }
}
