package io.stoker.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.realistic.EndedJobsBenchmark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The benchmarks that kill real processes, with few of them. They check by themselves that no more
/// is lost than allowed.
@Tag("system")
class RecoveryIT {
    @TempDir private Path folder;
    private String stoker = "";

    /// The `stoker` command of this class path.
    @BeforeEach
    void writeCommand() throws Exception {
        Path command = folder.resolve("stoker");
        String arguments = System.getProperty("stoker.test.java");
        Files.writeString(
                command,
                """
                #!/bin/sh
                exec '%s' --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \\
                  -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx512m %s io.stoker.cli.Main "$@"
                """
                        .formatted(
                                Path.of(System.getProperty("java.home"), "bin", "java"),
                                arguments == null
                                        ? "-cp '%s'"
                                                .formatted(System.getProperty("java.class.path"))
                                        : "'@%s'".formatted(arguments)));
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));
        stoker = command.toString();
    }

    private Map<String, Object> onlyRow(String name, String... changes) throws Exception {
        Benchmark benchmark = Benchmarks.named(name).orElseThrow();
        List<String> all = new ArrayList<>(List.of(changes));
        all.add("stoker=" + stoker);
        return benchmark.run(Parameters.of(benchmark.defaults(), all)).rows().getFirst();
    }

    @Test
    void killedWorkersGoOnFromTheirCheckpoints() throws Exception {
        Map<String, Object> row = onlyRow("recover", "kills=3");

        assertThat(row.get("times")).isEqualTo(3);
        assertThat((long) row.get("mostStepsLost")).isBetween(0L, 11L);
    }

    /// The benchmark itself fails if a survivor restarts or repeats more than one step.
    @Test
    void aGangGoesOnAfterAKilledRank() throws Exception {
        assertThat(onlyRow("recover", "gangKills=1").get("what")).isEqualTo("killed rank, restart");
    }

    /// Here nobody kills the controller: `UpIT` does. The kills are counted, because on a busy
    /// machine they would come faster than an agent starts or a job reaches its next checkpoint.
    @Test
    void everyJobEndsOnceWhateverIsKilled() throws Exception {
        Map<String, Object> row =
                onlyRow(
                        "chaos",
                        "jobs=4",
                        "slots=4",
                        "killSeconds=2",
                        "maxKills=2",
                        "controllerSeconds=3600");

        assertThat(row.get("jobs")).isEqualTo(4);
        assertThat((int) row.get("workersKilled") + (int) row.get("agentsKilled")).isPositive();
    }

    @Test
    void aLargeGangCostsLittleForEachWorker() throws Exception {
        Map<String, Object> row = onlyRow("big-gang", "workers=300");

        // Plain lists would take 12 KiB. A slow controller may repeat an order.
        assertThat((double) row.get("bytesPerWorker")).isBetween(100.0, 2_048.0);
        assertThat((double) row.get("failureBytesPerWorker")).isBetween(50.0, 400.0);
    }

    @Test
    void fullClusterTakesSubmissionsWhileJobsEndAndArePreempted() throws Exception {
        Map<String, Object> row =
                onlyRow(
                        "realistic-live",
                        // A new cluster preempts nothing.
                        "policy=multifactor",
                        "nodes=64",
                        "queued=300",
                        "backlog=low",
                        "speed=1000",
                        "warmUpSeconds=0",
                        "seconds=3");

        assertThat((int) row.get("submitted")).isGreaterThan(10);
        assertThat((int) row.get("waiting")).isGreaterThan(100);
        assertThat((long) row.get("completed")).isPositive();
        assertThat((long) row.get("preempted")).isPositive();
    }

    @Test
    void largeEndedJobsAreAllListed() throws Exception {
        var benchmark = new EndedJobsBenchmark();
        List<String> changes = List.of("jobs=500", "bytes=100000", "stoker=" + stoker);
        assertThat(benchmark.run(Parameters.of(benchmark.defaults(), changes)).rows()).hasSize(5);
    }

    @Test
    void jobsOnRealAgentsTakeAtLeastTheirRunTime() throws Exception {
        Map<String, Object> row = onlyRow("agents", "agents=2", "jobsEach=2", "jobSeconds=1");

        assertThat((double) row.get("efficiency")).isStrictlyBetween(0.0, 1.0);
        assertThat((double) row.get("scrapeMillis")).isPositive();
    }
}
