package io.stoker.agent.slurm;

import io.stoker.agent.launch.RankStarter;
import io.stoker.agent.workdir.Notifier;
import io.stoker.spec.slurm.SlurmOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The program behind `srun`, `squeue` and their like in a batch job.
///
/// It makes a folder named after its process in `$STOKER_ASKS`, with what it was asked, and waits
/// at a pipe in it. Two lines may come: `show`, when there is more to print, and `end CODE`. It
/// holds the pipe open itself, so that it can wait while the agent is away.
///
/// What the tasks of an `srun` print comes through two pipes and is written by the command itself:
/// only it shares its place in a file with the script around it.
///
/// Its standard input stays open as descriptor 9. On `stream` it copies that into the pipe `in`; on
/// `spool` it cuts it into [InputPieces]. Signals for the tasks are noted in `signals`.
final class CommandShim {

    static final List<String> NAMES =
            Stream.concat(Stream.of("srun"), SlurmOptions.COMMANDS.stream()).toList();

    private static final String TEXT =
            """
            #!/bin/sh
            # Asks this node's agent to do what Slurm's command of this name does.
            name=${0##*/}
            if [ -z "$STOKER_ASKS" ]; then
              echo "$name: expected STOKER_ASKS to name a folder; run it inside a job with launcher: batch" >&2
              exit 1
            fi
            ask=$STOKER_ASKS/$$
            if [ "$name $1" != "srun --stoker-asked" ]; then
                [ ! -e "$ask" ] && [ ! -e "$ask.new" ] || rm -rf "$ask/words" "$ask" "$ask.new"
                mkdir -m 700 "$ask.new" || exit 1
                { printf SLURM_UMASK=; umask; printf '\\0'; cat /proc/$$/environ; } > "$ask.new/environment"
                umask 077
                printf '%s\\0' "$name" "$@" > "$ask.new/words"
                # Every account could read the step's text and variables here for as long as it runs.
                [ "$name" != srun ] || exec /bin/sh "$0" --stoker-asked
            fi
            mkfifo "$ask.new/answer" || exit 1
            exec 3<>"$ask.new/answer"
            pwd > "$ask.new/directory"
            [ ! -t 2 ] || : > "$ask.new/terminal"
            [ ! /proc/$$/fd/1 -ef /proc/$$/fd/2 ] || : > "$ask.new/merged"
            : > "$ask.new/output"
            : > "$ask.new/errors"
            exec 4<"$ask.new/output" 5<"$ask.new/errors"
            if [ "$name" = srun ]; then
              mkfifo "$ask.new/out" "$ask.new/err" || exit 1
              trap '' USR1 USR2 ALRM
              # Opened for both directions first, because one alone would wait for the other.
              exec 9<>"$ask.new/out" 6>"$ask.new/out" 7<"$ask.new/out" 9>&-
              cat <&7 3>&- 4<&- 5<&- 6>&- 7<&- & out=$!
              exec 9<>"$ask.new/err" 8>"$ask.new/err" 7<"$ask.new/err" 9>&-
              cat <&7 >&2 3>&- 4<&- 5<&- 6>&- 7<&- 8>&- & err=$!
              exec 7<&-
              for signal in USR1 USR2 ALRM; do trap "echo $signal >> \\"\\$ask/signals\\"" $signal; done
              if [ -e /proc/$$/fd/0 ] && [ ! -t 0 ] && [ ! /proc/$$/fd/0 -ef /dev/null ]; then mkfifo "$ask.new/in" || exit 1; fi
            fi
            [ -e /proc/$$/fd/0 ] || exec </dev/null
            exec 9<&0
            feed=
            SHELL_FUNCTIONS
            # From file to file, cat uses copy_file_range, which can overwrite other writers.
            show() { [ -e "$ask/$1" ] && [ ! -s "$ask/$1" ] || cat | cat; }
            trap ': > "$ask/cancel"' HUP INT QUIT TERM
            mv "$ask.new" "$ask" || exit 1
            while :; do
              read -r word code <&3 || continue
              case $word in
                stream) (exec >/dev/null 2>&1 3>&- 4<&- 5<&- 6>&- 8>&-; exec cat <&9 > "$ask/in" 7> "$ask/opened") & feed=$! ;;
                spool) (exec >/dev/null 2>&1 3>&- 4<&- 5<&- 6>&- 8>&-; spool 7<>"$ask/in") & feed=$! ;;
              esac
              [ ! -e "$ask/shown" ] || rm -f "$ask/shown"
              if [ "$word" = end ] && [ "$name" = srun ]; then
                # What has been written is shown; a process that left its step may keep its output open.
                exec 6>&- 8>&-
                { await_idle "$out" "$err"; kill "$out" "$err"; } >/dev/null 2>&1 3>&- & late=$!
                wait "$out" "$err"
                kill "$late" 2>/dev/null
              fi
              # A step ends when its reader has gone, as in `srun ... | head`.
              show output <&4 || [ "$name" != srun ] || : > "$ask/cancel"
              show errors <&5 >&2
              [ "$word" = end ] && break
            done
            # Opening the pipe releases a copier that still waits for a reader.
            [ -z "$feed" ] || { : <>"$ask/in"; kill "$feed"; } 2>/dev/null
            # Without `words`, the agent cannot take a half-deleted folder for a new command.
            rm -rf "$ask/words" "$ask"
            exit "$code"
            """
                    .replace("SHELL_FUNCTIONS\n", InputPieces.CUT + RankStarter.AWAIT_IDLE);

    private CommandShim() {}

    /// Puts the commands into a folder.
    static void install(Path folder) throws IOException {
        Files.createDirectories(folder);
        for (String name : NAMES) {
            Notifier.install(folder, name, TEXT);
        }
        try (InputStream script =
                Objects.requireNonNull(CommandShim.class.getResourceAsStream("sbcast.sh"))) {
            Notifier.install(
                    folder, "sbcast", new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
