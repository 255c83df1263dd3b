package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A simulated run whose process is killed in its middle.
@Timeout(360)
@Slow
class ResumeIT {

    private static final List<String> RUN =
            List.of("simulate", "long.yaml", "--out", "killed", "--checkpoint-every", "300ms");

    @TempDir private Path folder;

    @Test
    void goesOnAfterKillAndEndsInTheSameState() throws Exception {
        Files.writeString(
                folder.resolve("long.yaml"),
                """
                cluster: {nodes: 32, gpus: 8}
                workload: {generate: poisson, jobs: 10000, jobsPerMinute: 60, gpus: [1, 2, 8]}
                failures: octet
                seed: 5
                """);
        Shell shell = new Shell(folder);
        Json whole = result(shell.run("simulate", "long.yaml", "--out", "whole", "-o", "json"));

        Path kept = folder.resolve("killed/run.checkpoint");
        begin(folder.resolve("killed.txt")).destroyForcibly().waitFor();
        assertThat(kept).exists();

        Json resumed =
                result(
                        shell.run(
                                "simulate",
                                "long.yaml",
                                "--out",
                                "killed",
                                "--resume",
                                "-o",
                                "json"));

        for (String key : List.of("stateHash", "events", "waitSeconds", "costDollars")) {
            assertThat(resumed.at(key)).as(key).isEqualTo(whole.at(key));
        }
        assertThat(events("killed")).isEqualTo(events("whole"));
        assertThat(kept).doesNotExist();
        assertThat(shell.run("simulate", "long.yaml", "--out", "killed", "--resume").err())
                .contains("there is no interrupted run in --out ");
    }

    /// Ctrl-C is the signal INT.
    @Test
    void anInterruptionEndsItEarlyWithAReportAndItsOwnCode() throws Exception {
        Files.writeString(
                folder.resolve("long.yaml"),
                """
                cluster: {nodes: 32, gpus: 8}
                workload: {generate: poisson, jobs: 10000000, jobsPerMinute: 60, gpus: [1, 2, 8]}
                """);
        Path printed = folder.resolve("printed.txt");
        Process process = begin(printed);
        new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();

        assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(130);
        assertThat(printed).content().contains("interrupted");
        assertThat(folder.resolve("killed/report.html")).exists();
    }

    /// Starts the run, and waits until it is on its way.
    private Process begin(Path printed) throws IOException {
        Process process =
                new ProcessBuilder(LiveProcess.java(RUN))
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(printed.toFile())
                        .start();
        Path checkpoint = folder.resolve("killed/run.checkpoint");
        TestWaits.await()
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(1))
                .until(() -> Files.exists(checkpoint) || !process.isAlive());
        assertThat(checkpoint).as(Files.readString(printed)).exists();
        return process;
    }

    private static Json result(Shell.Ran ran) {
        assertThat(ran.code()).as(ran.err()).isZero();
        return JsonReader.read(ran.out());
    }

    private byte[] events(String run) throws IOException {
        Path log = folder.resolve(run).resolve("events.log.zst");
        try (var in = new com.github.luben.zstd.ZstdInputStream(Files.newInputStream(log))) {
            return in.readAllBytes();
        }
    }
}
