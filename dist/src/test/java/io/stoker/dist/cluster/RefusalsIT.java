package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What no scheduler could do, asked for on the command line of a live cluster with 4 GPUs: the
/// field, what was found and the way out, and nothing is left behind.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class RefusalsIT {
    @TempDir private Path folder;

    /// @param file what a job file says beside `run: x`
    private record OfJob(String file, int code, List<String> says) {}

    private record OfWords(List<String> words, int code, List<String> says) {}

    private static final List<OfJob> JOBS =
            List.of(
                    new OfJob(
                            "topology: {required: rack, preferred: block}",
                            ExitCode.USAGE,
                            List.of("line 2", "topology", "found block", "rack or a smaller")),
                    new OfJob(
                            "time: {expected: 2h, deadline: 1h}",
                            ExitCode.USAGE,
                            List.of("time.deadline", "7200 s", "or later")),
                    new OfJob(
                            "dependencies: afterok:4711",
                            ExitCode.USAGE,
                            List.of("dependencies", "job 4711", "stoker jobs --all")),
                    new OfJob(
                            "queue: nowhere",
                            ExitCode.NOT_FOUND,
                            List.of("queue nowhere", "stoker queues")),
                    new OfJob(
                            "gpus: {mig: 9g.99gb}",
                            ExitCode.USAGE,
                            List.of("line 2", "gpus.mig", "found 9g.99gb", "1g.10gb")),
                    new OfJob(
                            "gpus: {type: X100}",
                            ExitCode.UNSCHEDULABLE,
                            List.of("gpus.type", "found X100")));

    private static final List<OfWords> WORDS =
            List.of(
                    new OfWords(
                            List.of("queue", "create", "a", "--weight", "-1"),
                            ExitCode.USAGE,
                            List.of("--weight", "found -1", "from 1 to")),
                    new OfWords(
                            List.of("queue", "create", "a", "--order", "magic"),
                            ExitCode.USAGE,
                            List.of("order", "magic", "choose one of fifo")),
                    new OfWords(
                            List.of("submit", "--gpus", "1", "--workers", "500", "--", "true"),
                            ExitCode.UNSCHEDULABLE,
                            List.of("500")),
                    new OfWords(
                            List.of("policy", "place=magic"),
                            ExitCode.USAGE,
                            List.of("place", "magic", "choose one of best-fit")));

    @Test
    void namesFieldValueAndWayOut() throws Exception {
        try (TwoNodes cluster = TwoNodes.start(folder)) {
            Shell shell = new Shell(folder).set("STOKER_SERVER", cluster.url());
            for (OfJob each : JOBS) {
                Files.writeString(folder.resolve("job.yaml"), "run: x\n" + each.file() + "\n");
                refused(shell.run("submit", "job.yaml"), each.file(), each.code(), each.says());
            }
            for (OfWords each : WORDS) {
                refused(
                        shell.run(each.words().toArray(String[]::new)),
                        each.words().toString(),
                        each.code(),
                        each.says());
            }
            quotaBelowUse(shell);
        }
    }

    private static void refused(Shell.Ran ran, String what, int code, List<String> says) {
        assertThat(ran.err()).as(what).contains(says);
        assertThat(ran.code()).as(what + ": " + ran.err()).isEqualTo(code);
    }

    private static void quotaBelowUse(Shell shell) throws InterruptedException {
        shell.run("queue", "create", "busy", "--quota", "2");
        String id =
                shell.run(
                                "submit",
                                "--parsable",
                                "--queue",
                                "busy",
                                "--gpus",
                                "2",
                                "--",
                                "sleep",
                                "60")
                        .out()
                        .strip();
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(shell.run("queue", "show", "busy").out())
                                .contains("usage    2 GPUs"));
        refused(
                shell.run("queue", "set", "busy", "--quota", "1"),
                "quota",
                ExitCode.USAGE,
                List.of("--quota: expected at least 2 GPUs", "found 1 GPU", "--below-use"));
        refused(
                shell.run("queue", "set", "busy", "--lend", "2.5"),
                "lend",
                ExitCode.USAGE,
                List.of("--lend: expected at most the quota of 2 GPUs, found 2.5 GPUs"));
        assertThat(shell.run("queue", "set", "busy", "--quota", "1", "--below-use").code())
                .isZero();
        assertThat(shell.run("cancel", id).code()).isZero();
    }
}
