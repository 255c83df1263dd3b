package io.stoker.agent.mpi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/// The files through which server, tasks and agent talk, so that none needs the agent to be up.
///
/// @param folder belongs to the job's user
public record StepFiles(Path folder) {
    /// Waits for the rank's variables, runs it, and reports its exit code. Only bash can open a
    /// socket; with `-p` it reads no start-up file.
    private static final String TASK =
            """
            _folder=$1; shift
            until [ -e "$_folder/variables.$SLURM_PROCID" ]; do
              [ ! -e "$_folder/outcome" ] || exit 1
              command -p sleep 0.1
            done
            . "$_folder/variables.$SLURM_PROCID"
            [ -z "$STOKER_PMI_PORT" ] || set -- /bin/bash -pc '
              exec 100<>"/dev/tcp/127.0.0.1/$STOKER_PMI_PORT" || exit
              echo "$STOKER_PMI_KEY $PMI_RANK" >&100
              unset STOKER_PMI_PORT STOKER_PMI_KEY
              PMI_FD=100 exec "$@"' srun "$@"
            trap : TERM
            "$@"
            _code=$?
            echo "$SLURM_PROCID $_code" >>"$_folder/exits"
            exit "$_code"
            """;

    /// {@return the words in front of each task}
    public List<String> taskWrapper() {
        return List.of("/bin/sh", "-c", TASK, "stoker-mpi-task", folder.toString());
    }

    /// {@return where the first worker's server writes its [Contact]}
    public Path contact() {
        return folder.resolve("contact");
    }

    /// {@return where the server writes an exit code, a space and the cause; with 0, a warning}
    public Path outcome() {
        return folder.resolve("outcome");
    }

    /// {@return where the agent writes the exit code of the worker's tasks, once all are gone}
    public Path ended() {
        return folder.resolve("ended");
    }

    /// {@return what the agent creates when the server shall not wait for other workers}
    public Path stopped() {
        return folder.resolve("stopped");
    }

    Path exits() {
        return folder.resolve("exits");
    }

    /// Lets a rank start. Its variables hold secrets, so they are not passed as arguments.
    void release(int rank, Map<String, String> variables) throws IOException {
        StringBuilder text = new StringBuilder();
        variables.forEach((name, value) ->
                text.append("export %s='%s'\n".formatted(name, value.replace("'", "'\\''"))));
        write(folder.resolve("variables." + rank), text.toString());
    }

    static void write(Path file, String text) throws IOException {
        Path next = Files.writeString(Path.of(file + ".next"), text);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
