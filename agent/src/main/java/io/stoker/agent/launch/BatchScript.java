package io.stoker.agent.launch;

import io.stoker.model.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/// What the workers of a batch job run: the first one the job's script, the others a program that
/// only holds their places for the steps that the script starts there.
public final class BatchScript {

    private static final List<String> HOLD =
            List.of(
                    "/bin/sh",
                    "-c",
                    "exec 2>/dev/null; trap 'exit 0' TERM; while :; do sleep 3600 & wait $!; done",
                    "stoker-hold");

    /// Shell text that runs before the script and before each task. By `SLURM_TASK_PID` signals
    /// find them. The submitter's `TMPDIR` may not exist on this node.
    public static final String PROLOGUE =
            """
            SLURM_TASK_PID=$$; export SLURM_TASK_PID
            [ -d "$TMPDIR" ] || mkdir -- "$TMPDIR" 2>/dev/null || TMPDIR=$STOKER_TMPDIR
            """;

    /// Makes the script's program the job's first task.
    public static final ShellFragment TASK = ShellFragment.preparing("task", PROLOGUE);

    private BatchScript() {}

    /// {@return the program of one worker and its arguments}
    ///
    /// @param place the worker's place in its gang
    /// @param argv what the workload means for any other job
    /// @param folder where a script with a first line of its own (`#!`) is put, to be run as it
    ///   asks
    public static List<String> command(int place, Workload workload, List<String> argv, Path folder)
            throws IOException {
        if (place > 0) {
            return HOLD;
        }
        if (workload instanceof Workload.Script script && script.text().startsWith("#!")) {
            Path file = Files.writeString(file(folder), script.text());
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
            List<String> command = new ArrayList<>(List.of(file.toString()));
            command.addAll(script.arguments());
            return command;
        }
        return argv;
    }

    /// {@return where [#command] puts a script}
    public static Path file(Path folder) {
        return folder.resolve("script");
    }
}
