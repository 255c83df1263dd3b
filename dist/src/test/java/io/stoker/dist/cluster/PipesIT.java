package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.SessionBuilder;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.Verbs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `stoker run` and `srun` as parts of a pipeline, with real agents and programs.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PipesIT {

    private static final String RUN = "run --cpus 0.1 --";
    private static final String SRUN = "compat slurm -- srun";

    @TempDir private static Path folder;
    private static TwoNodes cluster;

    @TempDir private Path work;

    @BeforeAll
    static void start() {
        cluster =
                TwoNodes.start(
                        folder,
                        2,
                        SettingsLoader.builtIn(TwoNodes.session(folder))
                                .with(Setting.NODE_LOG_LIMIT, "1MiB", "test"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private CompletableFuture<Integer> start(
            String command, String script, InputStream input, OutputStream output) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("sh", "-c", script));
        var environment = new HashMap<String, String>();
        environment.put("HOME", folder.toString());
        environment.put("PATH", "/usr/bin:/bin");
        environment.put("STOKER_SERVER", cluster.url());
        var session =
                SessionBuilder.builder(TwoNodes.session(work))
                        .in(input)
                        .out(new PrintStream(output))
                        .err(new PrintStream(err, true, StandardCharsets.ISO_8859_1))
                        .environment(environment)
                        .build();
        return CompletableFuture.supplyAsync(
                () -> new CommandTree(Verbs.all()).run(words, session),
                Thread.ofPlatform().daemon()::start);
    }

    private int run(String command, String script, byte[] input) {
        return start(command, script, new ByteArrayInputStream(input), out).join();
    }

    private String errors() {
        return err.toString(StandardCharsets.ISO_8859_1);
    }

    private Shell.Ran stoker(String... words) {
        return new Shell(work).set("STOKER_SERVER", cluster.url()).run(words);
    }

    private String jobId() {
        return errors().lines().findFirst().orElseThrow().substring("job ".length());
    }

    private void awaitFile(String name) {
        TestWaits.await().until(() -> Files.exists(work.resolve(name)));
    }

    private static byte[] bytes(Random random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("stoker.pipes.seeds", 20));
    }

    /// Sizes lie around those of a pipe, a frame and a spool's file.
    private static byte[] randomData(Random random) {
        int[] sizes = {0, 1, 100, 4 << 10, 64 << 10, 256 << 10, 1 << 20, 4 << 20};
        int size = Math.max(0, sizes[random.nextInt(sizes.length)] + random.nextInt(-1, 2));
        return bytes(random, size);
    }

    private String randomProgram(Random random) throws IOException {
        var script = new StringBuilder();
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            Files.write(work.resolve("data" + i), randomData(random));
            List<String> commands =
                    List.of(
                            "cat data" + i,
                            "cat data" + i + " >&2",
                            "cat",
                            "cat >&2",
                            "cksum",
                            "cat /dev/stdin >> /dev/stdout",
                            "dd bs=1 count=" + random.nextInt(100) + " 2>/dev/null",
                            "printf 'a\\r\\033[2J\\0b'",
                            "sleep 0.0" + random.nextInt(10));
            script.append(commands.get(random.nextInt(commands.size()))).append("; ");
        }
        return script + "exit " + (random.nextBoolean() ? 0 : random.nextInt(1, 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aProgramGivesWhatItGivesWhenItRunsDirectly(int seed) throws Exception {
        var random = new Random(seed * 0x9E3779B97F4A7C15L);
        String script = randomProgram(random);
        byte[] input = randomData(random);
        Path errors = work.resolve("errors");
        Files.write(work.resolve("input"), input);
        Process direct =
                new ProcessBuilder("sh", "-c", "cat input | sh -c \"$0\"", script)
                        .directory(work.toFile())
                        .redirectError(errors.toFile())
                        .start();
        byte[] expected = direct.getInputStream().readAllBytes();
        int code = direct.waitFor();
        for (String command : List.of(RUN, SRUN)) {
            out.reset();
            err.reset();
            assertThat(run(command, script, input)).as("%s %s", command, script).isEqualTo(code);
            assertThat(Arrays.mismatch(out.toByteArray(), expected))
                    .as("first wrong byte of %s %s", command, script)
                    .isNegative();
            String own =
                    "job " + jobId() + "\n" + Files.readString(errors, StandardCharsets.ISO_8859_1);
            assertThat(code == 0 ? errors().equals(own) : errors().startsWith(own))
                    .as("standard error of %s %s", command, script)
                    .isTrue();
        }
    }

    /// An output that takes nothing until it is let go.
    private static OutputStream after(CompletableFuture<?> released, AtomicLong bytes) {
        return new OutputStream() {
            @Override
            public void write(int one) {
                write(new byte[1], 0, 1);
            }

            @Override
            public void write(byte[] some, int offset, int length) {
                released.join();
                bytes.addAndGet(length);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {RUN, SRUN})
    void aSlowReaderSlowsTheProgramAndGetsMoreThanALogKeeps(String command) {
        var released = new CompletableFuture<Void>();
        var bytes = new AtomicLong();
        var end =
                start(
                        command,
                        "touch begun; head -c 60M /dev/zero; touch early",
                        InputStream.nullInputStream(),
                        after(released, bytes));
        awaitFile("begun");
        TestWaits.await()
                .during(Duration.ofSeconds(1))
                .until(() -> !Files.exists(work.resolve("early")));
        released.complete(null);
        assertThat(end.join()).as(errors()).isZero();
        assertThat(bytes).hasValue(60L << 20);
    }

    @Test
    void aStepKeepsItsLastOutputForASlowReader() {
        // Each is more than the last pipe holds, and less than all pipes on the way.
        String script =
                "srun -n1 -O head -c 100000 /dev/zero | (sleep 3; wc -c) & "
                        + "srun -n2 -O sh -c 'yes 123456789 | head -n 12000' | (sleep 3; wc -c); wait";
        assertThat(run(SRUN + " -n1", script, new byte[0])).as(errors()).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .containsExactlyInAnyOrder("100000", "240000");
    }

    @ParameterizedTest
    @ValueSource(strings = {RUN, SRUN, "run --workers 2 --cpus 0.1 --"})
    void aReaderThatHasGoneEndsTheJob(String command) throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        assertThat(
                        start(
                                        command,
                                        "while echo y; do sleep 0.01; done",
                                        InputStream.nullInputStream(),
                                        closed)
                                .join())
                .isEqualTo(ExitCode.BROKEN_PIPE);
        assertThat(stoker("wait", jobId()).err()).contains("CANCELLED");
    }

    @Test
    void notesGoToStandardErrorAndTheLogHasEverything() {
        assertThat(run("run --setup ls --", "printf data; exit 3", new byte[0])).isEqualTo(3);
        assertThat(out).hasToString("data");
        assertThat(errors()).contains("stoker: setup");
        assertThat(stoker("logs", jobId()).out()).contains("data", "stoker: setup");
    }

    /// Runs a job whose first attempt is requeued between two commands.
    private int requeued(String before, String after, byte[] input) {
        String script =
                "%s; [ -e waits ] || { touch waits; sleep 100; }; %s".formatted(before, after);
        var end = start(RUN, script, new ByteArrayInputStream(input), out);
        awaitFile("waits");
        assertThat(stoker("requeue", jobId()).code()).isZero();
        return end.join();
    }

    @Test
    void aSecondAttemptGetsTheInputAgainAndItsOutputIsPrintedOnce() {
        assertThat(requeued("wc -c", "echo end", new byte[300_000])).as(errors()).isZero();
        assertThat(out).hasToString("300000\nend\n");
    }

    @Test
    void aSecondAttemptWithOtherOutputFailsTheCommand() {
        assertThat(
                        requeued(
                                "echo same; [ -e waits ] && echo second || echo first",
                                "echo end",
                                new byte[0]))
                .isEqualTo(ExitCode.FAILURE);
        assertThat(out).hasToString("same\nfirst\nsame\nsecond\nend\n");
        assertThat(errors()).contains("is not whole: it started again");
    }

    @Test
    void anInputTooLongToRepeatFailsOnlyAJobThatHasReadIt() throws IOException {
        byte[] input = new byte[70 << 20];
        assertThat(requeued("true", "echo end", input)).as(errors()).isZero();
        Files.delete(work.resolve("waits"));
        err.reset();
        assertThat(requeued("wc -c > count", "cat count", input)).isEqualTo(ExitCode.FAILURE);
        assertThat(errors()).contains("did not get its whole standard input");
        assertThat(out).hasToString("end\n");
    }

    @ParameterizedTest
    @CsvSource({"-N2 -n4 --gpus-per-node=2, 4", "-N2 -n2 --gpus-per-node=2 --input=1, 1"})
    void tasksOnAllNodesGetALongAndSlowInput(String options, int readers) throws IOException {
        byte[] data = bytes(new Random(1), 20 << 20);
        InputStream slow =
                new ByteArrayInputStream(data) {
                    @Override
                    public synchronized int read(byte[] into, int offset, int length) {
                        if (pos == data.length) {
                            awaitFile("begun");
                        }
                        return super.read(into, offset, length);
                    }
                };
        Files.write(work.resolve("data"), data);
        assertThat(
                        start(
                                        SRUN + " -O " + options,
                                        "touch begun; ! cmp -s - data || echo same",
                                        slow,
                                        out)
                                .join())
                .as(errors())
                .isZero();
        assertThat(out).hasToString("same\n".repeat(readers));
    }

    @Test
    void severalWorkersFailTheCommandWhenTheirLogsDropOutput() {
        var released = new CompletableFuture<Void>();
        String script = "yes $(printf %0999d 0) | head -c 9M; sleep 1; touch done$RANK";
        var end =
                start(
                        "run --workers 2 --cpus 0.5 --",
                        script,
                        InputStream.nullInputStream(),
                        after(released, new AtomicLong()));
        awaitFile("done0");
        released.complete(null);
        assertThat(end.join()).isEqualTo(ExitCode.FAILURE);
        assertThat(errors()).contains("is not whole", "the middle of its log was dropped");
    }

    @Test
    void moreRanksThanOneRequestReadsAreFollowedAndSearched() {
        List<String> all =
                IntStream.range(0, 66).mapToObj(rank -> "[%d] rank %1$d".formatted(rank)).toList();
        assertThat(run("run --workers 66 --cpus 0.01 --", "echo rank $RANK", new byte[0]))
                .as(errors())
                .isZero();
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .containsExactlyInAnyOrderElementsOf(all);
        assertThat(stoker("logs", jobId(), "--grep", "rank 65"))
                .isEqualTo(new Shell.Ran(0, "[65] rank 65\n", ""));
        String program =
                "import stoker; job = stoker.Client().job(%s); print(*(len(set(job.logs(f))) for f in (False, True)))"
                        .formatted(jobId());
        out.reset();
        assertThat(
                        run(
                                RUN,
                                "STOKER_SERVER=%s python3 -W error -c '%s'"
                                        .formatted(cluster.url(), program),
                                new byte[0]))
                .as(errors())
                .isZero();
        assertThat(out).hasToString("66 66\n");
    }

    @Test
    void aTaskThatReadsNothingDoesNotHoldUpTheOthers() {
        String script =
                "if [ $SLURM_PROCID = 0 ]; then wc -c; touch read; else until [ -e read ]; do sleep 0.1; done; fi";
        assertThat(run(SRUN + " -O -N2 -n2 --gpus-per-node=2", script, new byte[40 << 20]))
                .as(errors())
                .isZero();
        assertThat(out).hasToString((40 << 20) + "\n");
    }
}
