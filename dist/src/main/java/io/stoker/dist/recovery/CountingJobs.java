package io.stoker.dist.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Real jobs that need nothing but a shell: each counts steps, saves every few of them through
/// `stoker-notify`, and goes on from its last checkpoint. They also write down, in a directory that
/// this machine's nodes share, which process runs and how far it is, so that somebody can kill it
/// and see how much was lost. Without that directory they end.
///
/// @param directory the shared directory
public record CountingJobs(Path directory) {

    private static final String TEXT =
            """
            # Counts steps, saves every few of them, and goes on from its last checkpoint.
            step=0
            [ -z "$STOKER_RESUME_FROM" ] || read -r step < "$STOKER_RESUME_FROM"
            echo "attempt $STOKER_ATTEMPT goes on from step $step"
            me=$COUNT_TRACES/$STOKER_JOB_ID
            echo "$STOKER_EPOCH $$ $step $STOKER_NODE" > "$me.new.$$" && mv "$me.new.$$" "$me"
            while [ "$step" -lt "$COUNT_STEPS" ] && [ -d "$COUNT_TRACES" ]; do
              sleep "$COUNT_STEP_SECONDS"
              step=$((step + 1))
              echo "$step" >> "$me.$STOKER_EPOCH"
              if [ $((step % COUNT_SAVE_EVERY)) -eq 0 ]; then
                file=$STOKER_CHECKPOINT_DIR/step-$step
                echo "$step" > "$file.new" && mv "$file.new" "$file"
                stoker-notify checkpoint --step "$step" --path "$file"
                rm -f "$STOKER_CHECKPOINT_DIR/step-$((step - 3 * COUNT_SAVE_EVERY))"
              fi
              echo "progress --step $step --of $COUNT_STEPS" >> "$STOKER_NOTIFY"
            done
            echo "$STOKER_JOB_ID" >> "$COUNT_TRACES/ends"
            """;

    /// One attempt, as its process described itself.
    ///
    /// @param epoch the attempt's
    /// @param pid its process
    /// @param fromStep the step it went on from
    /// @param node where it runs
    public record Run(long jobId, long epoch, long pid, long fromStep, String node) {}

    /// Puts the script into a directory, which is made when it is missing.
    public static CountingJobs in(Path directory) throws IOException {
        Files.createDirectories(directory);
        CountingJobs jobs = new CountingJobs(directory.toAbsolutePath());
        Files.writeString(jobs.script(), TEXT);
        return jobs;
    }

    private Path script() {
        return directory.resolve("count.sh");
    }

    /// {@return the program and its arguments}
    public List<String> argv() {
        return List.of("sh", script().toString());
    }

    /// {@return the environment of a job}
    ///
    /// @param steps how many it counts
    /// @param stepMillis what each takes at least
    /// @param saveEvery steps between two checkpoints
    public SortedMap<String, String> environment(int steps, int stepMillis, int saveEvery) {
        SortedMap<String, String> variables = new TreeMap<>();
        variables.put("COUNT_TRACES", directory.toString());
        variables.put("COUNT_STEPS", Integer.toString(steps));
        variables.put(
                "COUNT_STEP_SECONDS", String.format(Locale.ROOT, "%.3f", stepMillis / 1_000.0));
        variables.put("COUNT_SAVE_EVERY", Integer.toString(saveEvery));
        return variables;
    }

    /// {@return the newest attempt of a job; empty before the first}
    public Optional<Run> newest(long jobId) throws IOException {
        return read(Long.toString(jobId))
                .map(text -> text.strip().split(" ", 4))
                .filter(words -> words.length == 4)
                .map(words ->
                        new Run(
                                jobId,
                                Long.parseLong(words[0]),
                                Long.parseLong(words[1]),
                                Long.parseLong(words[2]),
                                words[3]));
    }

    /// {@return the last step that an attempt has done}
    public long lastStep(Run run) throws IOException {
        String steps = read(run.jobId() + "." + run.epoch()).orElse("");
        // A line without its end is still being written.
        int end = steps.lastIndexOf('\n');
        return end < 0
                ? run.fromStep()
                : Long.parseLong(steps.substring(steps.lastIndexOf('\n', end - 1) + 1, end));
    }

    /// {@return the numbers of jobs that counted to their end, each as often as it did}
    public List<Long> ends() throws IOException {
        return read("ends").orElse("").lines().map(Long::parseLong).toList();
    }

    /// {@return whether the process of an attempt lives}
    public boolean alive(Run run) {
        return process(run).isPresent();
    }

    /// Kills the process of an attempt with SIGKILL.
    ///
    /// @return whether it lived
    public boolean kill(Run run) {
        return process(run).map(ProcessHandle::destroyForcibly).orElse(false);
    }

    private Optional<ProcessHandle> process(Run run) {
        return ProcessHandle.of(run.pid())
                .filter(process -> ProcessWords.of(process).contains(script().toString()));
    }

    private Optional<String> read(String name) throws IOException {
        try {
            return Optional.of(Files.readString(directory.resolve(name)));
        } catch (NoSuchFileException notYet) {
            return Optional.empty();
        }
    }
}
