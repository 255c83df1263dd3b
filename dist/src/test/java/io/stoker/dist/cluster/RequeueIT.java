package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `stoker requeue` does with a job's checkpoints, on two real nodes.
class RequeueIT {
    /// Saves one step more than it found, and then waits or ends as the file `end` says.
    private static final String TRAINING =
            """
            step=0; [ -z "$STOKER_RESUME_FROM" ] || step=$(cat "$STOKER_RESUME_FROM")
            echo "from $step on $STOKER_NODE"
            step=$((step + 1)); echo $step >"$STOKER_CHECKPOINT_DIR/step-$step"
            stoker-notify checkpoint --step $step --path "$STOKER_CHECKPOINT_DIR/step-$step"
            until [ -e "$1/end-$STOKER_JOB_ID" ]; do sleep 0.1; done
            rm "$1/end-$STOKER_JOB_ID"; exit 3
            """;

    @TempDir private static Path folder;
    private static TwoNodes cluster;
    private static Shell shell;

    @BeforeAll
    static void start() throws IOException {
        cluster = TwoNodes.start(folder);
        shell = new Shell(folder).set("STOKER_SERVER", cluster.url());
        Files.writeString(folder.resolve("train.sh"), TRAINING);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aJobResumesAfterItsTimeLimitAlsoOnAnotherNode() throws IOException {
        String job = submit("nodeSelector: 'hostname=n2', time: {limit: 1h}");
        awaitCopies(job, 1);
        endSoon(job);
        await("TIMED_OUT", "job", job);
        // The nodes have heard of the end when they no longer offer the checkpoint.
        TestWaits.await().until(() -> !run("job", job).out().contains("on n1, n2"));
        // Both nodes are on one disk here.
        Path saved =
                Path.of(
                        run("job", job, "-o", "json")
                                .out()
                                .replaceAll("(?s).*?\"([^\"]*/step-1)\".*", "$1"));
        Files.delete(saved);
        run("drain", "n2");

        assertThat(run("requeue", job).err()).isEmpty();

        run("update", job, "--time", "1h");
        run("update", job, "--node-selector", "hostname=n1");
        await("from 1 on n1", "logs", job);
        run("undrain", "n2");
        awaitCopies(job, 2);
        run("cancel", job);
    }

    @Test
    void aFailedJobResumesUnlessToldToRestart() throws IOException {
        String job = submit("name: failing");
        fail(job, 1);

        assertThat(run("requeue", job, "--if-running").out()).contains("failed");
        assertThat(run("requeue", job, "--resume").err()).isEmpty();
        fail(job, 2);
        assertThat(run("requeue", job).err()).isEmpty();
        fail(job, 3);
        assertThat(run("requeue", job, "--restart").err())
                .contains(
                        "starts from the beginning, and leaves behind its checkpoint of step 3 in /");

        awaitCopies(job, 1);
        assertThat(run("logs", job).out()).contains("from 0");
        assertThat(run("events", "--job", job).out()).contains("without its checkpoint of step 3");
        run("cancel", job);
    }

    @Test
    void aTerminalAsksBeforeACheckpointIsLeftBehind() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")));
        String array = submit("array: 0-0");
        String task = Long.toString(Long.parseLong(array) + 1);
        cancel(task, 1);

        assertThat(requeueAtATerminal(array, ""))
                .contains("job " + task + " has a checkpoint of step 1", "was not requeued");
        assertThat(requeueAtATerminal(array, "r")).doesNotContain("leaves behind");
        cancel(task, 2);
        assertThat(requeueAtATerminal(task, "s"))
                .contains("Resume from it", "leaves behind its checkpoint of step 2", "--resume");

        await("from 0", "logs", task, "--attempt", "3");
        run("cancel", array);
    }

    private static String requeueAtATerminal(String job, String answer) throws IOException {
        List<String> words =
                LiveProcess.java("128m", List.of("requeue", job, "--server", cluster.url()));
        // The launcher sets this.
        words.add(words.indexOf("io.stoker.cli.Main"), "-Dstoker.terminal.err=true");
        String line = "'" + String.join("' '", words) + "'";
        var script = new ProcessBuilder("/usr/bin/script", "-qc", line, "/dev/null");
        script.environment()
                .putAll(Map.of("HOME", folder.toString(), "USER", "ana", "TERM", "xterm"));
        Process terminal = script.start();
        try (var keys = terminal.outputWriter()) {
            keys.write(answer + "\n");
            keys.flush();
            return new String(terminal.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aRunningJobResumesUnlessToldToRestart() throws IOException {
        String job = submit("name: running");
        awaitCopies(job, 1);
        run("requeue", job, "--if-running");
        awaitCopies(job, 2);

        assertThat(run("requeue", job, "--restart").err())
                .contains("leaves behind its checkpoint of step 2");

        await("from 0", "logs", job, "--attempt", "3");
        run("cancel", job);
    }

    @Test
    void resumeIsRefusedWithoutACheckpoint() {
        String job = run("submit", "--parsable", "--wait", "--", "true").out().strip();

        assertThat(shell.run("requeue", job, "--resume").err()).contains("no checkpoint");
        assertThat(shell.run("requeue", job, "--resume", "--restart").err()).contains("found both");
        assertThat(run("job", job).out()).contains("COMPLETED");
    }

    private static String submit(String keys) throws IOException {
        Files.writeString(
                folder.resolve("job.yaml"),
                "{gpus: 1, retries: 0, checkpoint: {signal: none, grace: 1s}, run: [sh, %s/train.sh, %<s], %s}"
                        .formatted(folder, keys));
        return run("submit", "job.yaml", "--parsable").out().strip();
    }

    private static void cancel(String job, int step) {
        awaitCopies(job, step);
        run("cancel", job);
        shell.run("wait", job);
    }

    private static void fail(String job, int step) throws IOException {
        awaitCopies(job, step);
        Files.createFile(folder.resolve("end-" + job));
        assertThat(shell.run("wait", job).code()).isEqualTo(3);
    }

    /// A limit below the time that the job has run is refused, and a busy machine needs longer.
    private static void endSoon(String job) {
        int seconds = 1;
        while (shell.run("update", job, "--time", seconds + "s").code() != 0) {
            seconds *= 2;
            assertThat(seconds).as("a limit that update accepts").isLessThan(3_600);
        }
    }

    private static void awaitCopies(String job, int step) {
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(run("job", job, "-o", "json").out().replaceAll("\\s", ""))
                                .containsPattern(
                                        "\"checkpoint\":\\{\"step\":"
                                                + step
                                                + ",[^}]*\"keptOn\":\\[\"n1\",\"n2\"]"));
    }

    private static void await(String text, String... command) {
        TestWaits.await().untilAsserted(() -> assertThat(shell.run(command).out()).contains(text));
    }

    private static Shell.Ran run(String... words) {
        Shell.Ran ran = shell.run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }
}
