package io.stoker.bench.realistic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Slow
class RealisticBenchmarkTest {

    private static List<Map<String, Object>> rows(Benchmark benchmark, String... changes)
            throws Exception {
        return benchmark.run(Parameters.of(benchmark.defaults(), List.of(changes))).rows();
    }

    private static List<OverloadedTrace.Row> jobs(long seed, Mix mix) {
        var trace = new OverloadedTrace(125, 5_000, seed, mix);
        return IntStream.range(0, trace.count()).mapToObj(trace::row).toList();
    }

    @Test
    void traceOffersMoreThanTheClusterHas() {
        var trace = new OverloadedTrace(125, 5_000, 1, Mix.GPUS);
        List<OverloadedTrace.Row> jobs = jobs(1, Mix.GPUS);
        double gpuSeconds =
                jobs.stream().mapToLong(job -> job.totalGpus() * job.runSeconds()).sum();

        assertThat(gpuSeconds / (125 * 8 * trace.atMillis(4_999) / 1e3))
                .isCloseTo(1.15, within(0.01));
        assertThat(IntStream.range(0, 5_000).mapToObj(trace::atMillis).toList()).isSorted();
        assertThat(jobs.stream().map(OverloadedTrace.Row::totalGpus).distinct()).hasSize(8);
        assertThat(jobs.stream().map(OverloadedTrace.Row::user).distinct()).hasSize(200);
        assertThat(jobs)
                .allMatch(job ->
                        job.declaredSeconds() > job.runSeconds()
                                && job.declaredSeconds() <= 4 * job.runSeconds());
        assertThat(jobs).isEqualTo(jobs(1, Mix.GPUS)).isNotEqualTo(jobs(2, Mix.GPUS));
    }

    @Test
    void mixesAddTheirRequestsToTheSameJobs() {
        List<OverloadedTrace.Row> host = jobs(1, Mix.HOST);
        List<OverloadedTrace.Row> topology = jobs(1, Mix.TOPOLOGY);

        assertThat(host.stream().map(OverloadedTrace.Row::runSeconds).toList())
                .isEqualTo(topology.stream().map(OverloadedTrace.Row::runSeconds).toList());
        assertThat(
                        host.stream()
                                .map(job -> List.of(job.cores(), job.memoryGib()))
                                .distinct()
                                .count())
                .isGreaterThan(2_500);
        assertThat(topology)
                .allMatch(job -> job.topology().isNone() == (job.workers() == 1))
                .anyMatch(job -> job.topology().required().isPresent())
                .anyMatch(job -> job.topology().preferred().isPresent());
    }

    @Test
    void runsEachPolicyInEachMix() throws Exception {
        var rows =
                rows(new RealisticBenchmark(), "nodes=64", "jobs=80", "growth=2", "features=none");

        assertThat(rows)
                .hasSize(16)
                .allMatch(row -> row.containsKey("smallCpuSeconds") && !row.containsKey("cutOff"));
    }

    @Test
    void comparesEachFeatureToARunWithoutAny() throws Exception {
        var rows =
                rows(
                        new RealisticBenchmark(),
                        "nodes=32",
                        "jobs=80",
                        "growth=1",
                        "policies=priority",
                        "mixes=gpus");
        assertThat(rows.subList(1, rows.size()))
                .noneMatch(row -> row.containsKey("cutOff"))
                .map(row -> row.get("feature"))
                .containsExactly(
                        "none",
                        "maintenance",
                        "reservations",
                        "selectors",
                        "power",
                        "tree",
                        "services",
                        "all");
    }

    @Test
    void runThatIsCutOffSaysSoAndHasNoRatio() throws Exception {
        var rows =
                rows(
                        new RealisticBenchmark(),
                        "nodes=32",
                        "jobs=400000",
                        "growth=1",
                        "policies=priority",
                        "mixes=host",
                        "features=none",
                        "limitSeconds=1");

        assertThat(rows.getFirst()).doesNotContainKey("toPriority");
        assertThat(rows.getFirst().get("cutOff")).asString().matches("after \\d+ of 400000 jobs");
    }

    @Test
    void backfillPassExportsAFullClusterAndItsQueue(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("jobs.csv");
        var row =
                rows(
                                new BackfillPassBenchmark(),
                                "nodes=32",
                                "queued=120",
                                "rounds=1",
                                "export=" + file)
                        .getFirst();
        List<String[]> jobs =
                Files.readAllLines(file).stream().skip(1).map(line -> line.split(",", -1)).toList();
        int[] heldGpus = new int[32];
        for (String[] job : jobs) {
            for (String node : job[6].isEmpty() ? new String[0] : job[6].split(" ")) {
                heldGpus[Integer.parseInt(node)] += Integer.parseInt(job[1]);
            }
        }

        assertThat(row).containsEntry("waiting", 120).containsEntry("reserved", 120);
        assertThat(heldGpus).containsOnly(8);
        assertThat(jobs).filteredOn(job -> job[6].isEmpty()).hasSize(120);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "mixes=gpus,; mixes: expected one of gpus|host|topology|tenants",
                "policies=fast; policies: expected one of default|priority|easy|multifactor|shares|conservative, found fast",
                "nodes=8; nodes: expected 32 to 100000, found 8",
                "nodes=125; growth: expected at most 3",
                "limitSeconds=0; limitSeconds: expected 1 to 86400, found 0"
            })
    void refusesBadParameters(String change, String message) {
        assertThatThrownBy(() -> rows(new RealisticBenchmark(), change))
                .hasMessageStartingWith(message);
    }
}
