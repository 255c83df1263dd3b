package io.stoker.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.harness.Sizes;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.testing.Slow;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BenchmarksTest {

    private static BenchResult small(String name, String... changes) throws Exception {
        Benchmark benchmark = Benchmarks.named(name).orElseThrow();
        return benchmark.run(Parameters.of(benchmark.defaults(), List.of(changes)));
    }

    @Test
    void placementFillsEachClusterAndComparesSizes() throws Exception {
        BenchResult result = small("placement", "nodes=2,8", "jobs=64", "rounds=1", "burst=10");

        assertThat(result.rows()).extracting(row -> row.get("nodes")).containsExactly(2, 8);
        assertThat(result.ratePerCpuSecond()).isPositive();
        assertThat(result.growth()).isPresent();
    }

    @Test
    void placementKnowsThePoliciesAndMixedWork() throws Exception {
        BenchResult result =
                small("placement", "nodes=64", "jobs=300", "rounds=1", "place=fgd", "work=mixed");

        assertThat(result.ratePerCpuSecond()).isPositive();
        assertThatThrownBy(() -> small("placement", "place=tetris"))
                .hasMessageContaining("place: expected one of best-fit|");
        assertThatThrownBy(() -> small("placement", "work=none"))
                .hasMessageContaining("work: expected one or mixed, found none");
    }

    @Test
    void queueTurnsJobsOverOnFullCluster() throws Exception {
        BenchResult result = small("queue", "nodes=2", "queued=10,100", "steps=600", "rounds=1");

        assertThat(result.rows()).extracting(row -> row.get("queued")).containsExactly(10, 100);
    }

    @Test
    void gangFillsClusterWithWholeNodes() throws Exception {
        BenchResult result = small("gang", "nodes=8", "workers=4", "rounds=2");

        assertThat(result.rows()).singleElement().extracting(row -> row.get("gangs")).isEqualTo(4);
    }

    @Test
    void replaceStartsTheGangsOfLostNodesElsewhere() throws Exception {
        BenchResult result = small("replace", "nodes=200", "workers=2", "rounds=8");

        assertThat(result.rows())
                .extracting(row -> row.get("of"))
                .containsExactly("wallMillis", "cpuMillis");
    }

    @Test
    void reassignMovesOnlyTheLostRank() throws Exception {
        BenchResult result = small("reassign", "nodes=66", "free=2", "lost=1", "rounds=1");

        assertThat(result.rows().getFirst())
                .containsEntry("ranks", 8)
                .containsEntry("movedRanks", 1L);
    }

    @Test
    void simulateKnowsTheBareEngine() throws Exception {
        BenchResult result = small("simulate", "model=mmc", "nodes=1,4", "jobs=2000");

        assertThat(result.rows()).extracting(row -> row.get("nodes")).containsExactly(1, 4);
        assertThatThrownBy(() -> small("simulate", "model=simpy"))
                .hasMessageContaining("model: expected brain or mmc, found simpy");
    }

    @Test
    @Slow
    void fidelityRunsTheSameJobsLiveAndSimulated() throws Exception {
        BenchResult result = small("fidelity", "jobs=4", "jobsPerMinute=600", "jobSeconds=1");

        assertThat(result.rows())
                .extracting(row -> row.get("measure"))
                .containsExactly(
                        "jctSeconds.mean",
                        "makespanSeconds",
                        "utilizationRatio",
                        "largest difference");
        // A busy machine can only delay the live jobs. `FidelityTest` bounds both sides.
        for (var row : result.rows().subList(0, 2)) {
            assertThat((double) row.get("live")).isGreaterThan(0.9 * (double) row.get("simulated"));
        }
    }

    @Test
    void fairStartsAJobOnEachGpu() throws Exception {
        BenchResult result = small("fair", "jobs=160", "queues=1,8", "rounds=1");

        assertThat(result.rows()).hasSize(2);
        assertThat(result.ratePerCpuSecond()).isPositive();
    }

    /// Counts bytes, which are the same on every machine.
    @Test
    void aCheckpointThatChangedALittleCostsALittle() throws Exception {
        BenchResult result = small("checkpoint", "mib=8", "rounds=1");

        assertThat(writtenRatio(result, "unchanged")).isLessThan(0.003);
        assertThat(writtenRatio(result, "5 % in layers")).isLessThan(0.1);
        assertThat(writtenRatio(result, "1 % in rows")).isLessThan(0.875);
        assertThat(writtenRatio(result, "everything")).isLessThan(1.02);
        assertThat(writtenRatio(result, "everything, bf16")).isBetween(0.9, 1.02);
        assertThat(writtenRatio(result, "then 1 % in rows, moved")).isLessThan(0.1);
    }

    private static double writtenRatio(BenchResult result, String what) {
        return result.rows().stream()
                .filter(row -> row.get("what").equals(what))
                .mapToDouble(row -> (double) row.get("writtenRatio"))
                .findFirst()
                .orElseThrow();
    }

    /// Other tests leave threads on the same heap. Over a million tasks these may add 2 MiB without
    /// effect, while one `int` for each task fails the test.
    @Test
    void queuedJobTakesLessThanAThousandBytesAndATaskNearlyNone() throws Exception {
        BenchResult result = small("array", "tasks=1000000", "jobs=20000", "rounds=0");

        assertThat(result.rows()).extracting(row -> row.get("as")).containsExactly("array", "jobs");
        assertThat(bytesEach(result.rows().getFirst())).isLessThan(3);
        assertThat(bytesEach(result.rows().getLast())).isBetween(200.0, 1_000.0);
    }

    private static double bytesEach(Map<String, Object> row) {
        return (double) row.get("brainBytesEach") + (double) row.get("viewBytesEach");
    }

    @Test
    @Slow
    void launchRunsTheSameProcessesInThreeWays() throws Exception {
        BenchResult result = small("launch", "processes=3", "rounds=1");

        assertThat(result.rows())
                .extracting(row -> row.get("through"))
                .containsExactly("agent", "loop in Java", "loop in sh");
        assertThat(result.ratePerCpuSecond()).isPositive();
    }

    @Test
    void rowsOfDifferentKindsStandInOneTable() throws Exception {
        var out = new ByteArrayOutputStream();
        var session =
                new Session(
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        System.err,
                        Terminal.NONE,
                        Map.of(),
                        Map.of(),
                        Path.of("."));
        BenchResult result =
                new BenchResult(
                        "x",
                        Map.of(),
                        1,
                        1,
                        1,
                        OptionalDouble.empty(),
                        List.of(BenchResult.row("millis", 5), BenchResult.row("bytes", 7)));

        Bench.print(result, session);

        assertThat(out.toString(StandardCharsets.UTF_8).lines().skip(1).limit(3))
                .containsExactly("millis  bytes", "     5", "            7");
    }

    @Test
    void defragmentMovesThreeJobsForAWholeNode() throws Exception {
        BenchResult result = small("defragment", "nodes=8", "rounds=2");

        assertThat(result.rows()).singleElement().extracting(row -> row.get("moved")).isEqualTo(3);
    }

    @Test
    void preemptFindsAsManyVictimsAsTheGangHasGpus() throws Exception {
        BenchResult result = small("preempt", "nodes=8", "rounds=2");

        assertThat(result.rows())
                .singleElement()
                .extracting(row -> row.get("victims"))
                .isEqualTo(8);
    }

    /// Counted in nodes and workers looked at, which no busy machine changes.
    private static int looks(String... changes) throws Exception {
        BenchResult result = small("preempt", changes);
        return (int) result.rows().getLast().get("looks");
    }

    @Test
    void aThousandRefusedGangsCostNoMoreSearchesThanOne() throws Exception {
        int one = looks("nodes=100", "rounds=1", "refused=1");
        int many = looks("nodes=100", "rounds=1", "refused=1000");

        assertThat((double) many / one).isLessThanOrEqualTo(1.1);
    }

    @Test
    void noGangScansTheClusterForVictims() throws Exception {
        int one = looks("nodes=400", "rounds=1");
        int many = looks("nodes=400", "rounds=1", "gangs=20");

        assertThat(one).isLessThan(400 / 4);
        assertThat(many).isLessThan(20 * 400 / 4);
    }

    @Test
    void gangsThatStandInOneRackFillTheClusterToo() throws Exception {
        BenchResult result = small("gang", "nodes=64", "workers=16", "rounds=2", "required=rack");

        assertThat(result.rows()).singleElement().extracting(row -> row.get("gangs")).isEqualTo(8);
    }

    @Test
    void simulationGivesEqualHashesForEqualInputs() throws Exception {
        BenchResult first = small("simulate", "nodes=4", "jobs=200");
        BenchResult second = small("simulate", "nodes=4", "jobs=200");

        assertThat(first.rows().getFirst().get("stateHash"))
                .isEqualTo(second.rows().getFirst().get("stateHash"));
    }

    @Test
    @Slow
    void microbenchmarksCompileAndFinish() throws Exception {
        BenchResult result = small("jmh", "forks=0", "warmups=0", "iterations=1", "millis=5");

        assertThat(result.rows()).hasSize(7);
    }

    @Test
    void namesAreUnique() {
        assertThat(Benchmarks.ALL).extracting(Benchmark::name).doesNotHaveDuplicates();
    }

    @Test
    void refusesUnknownParameter() {
        assertThatThrownBy(() -> small("gang", "node=8"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "--set: expected key=value with a key of nodes|preferred|required|rounds|workers, found node=8");
    }

    @Test
    void refusesValueThatIsNoNumber() {
        assertThatThrownBy(() -> small("gang", "nodes=many"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("nodes: expected a whole number, 0 or more, found many");
    }

    @Test
    void growthIsCostAtTheLastSizeOverThatAtTheFirst() {
        BenchResult result =
                Sizes.result(
                        "x",
                        new TreeMap<>(),
                        "nodes",
                        "job",
                        List.of(
                                new Sizes.Sample(1, 100, 1, 1),
                                new Sizes.Sample(10, 100, 1, 2),
                                new Sizes.Sample(1, 100, 1, 1),
                                new Sizes.Sample(10, 100, 1, 2)));

        assertThat(result.growth()).hasValue(2.0);
        assertThat(result.ratePerCpuSecond()).isEqualTo(50.0);
    }

    @Test
    void jsonHasTheKeysThatScriptsRelyOn() {
        BenchResult result =
                new BenchResult("x", Map.of(), 1234.56, 1, 2, OptionalDouble.of(1.5), List.of());

        assertThat(result.asJson())
                .containsExactly(
                        Map.entry("name", "x"),
                        Map.entry("params", Map.of()),
                        Map.entry("ratePerCpuSecond", 1235.0),
                        Map.entry("wallSeconds", 1.0),
                        Map.entry("cpuSeconds", 2.0),
                        Map.entry("growth", 1.5));
    }

    @Test
    void simulatedPrecursorsGiveWarningsAndFalseAlarmsTakeNothingOutOfService() throws Exception {
        var failing = small("warnings", "nodes=800", "days=8", "precursorPercent=100").rows();
        var healthy = small("warnings", "nodes=800", "days=10", "faults=0").rows();

        assertThat((long) failing.get(1).get("hits")).isPositive();
        assertThat(failing).anyMatch(row -> "forecasts: persistent-trend".equals(row.get("what")));
        assertThat(healthy).noneMatch(row -> "forecasts: persistent-trend".equals(row.get("what")));
        assertThat((long) healthy.getFirst().get("count")).isPositive();
        assertThat(healthy.getFirst().get("hits")).isEqualTo(0L);
        assertThat(healthy.getLast().get("count")).isEqualTo(0L);
    }

    @Test
    void reassignmentAfterARacksFailureIsNeverWorseThanGreedy() throws Exception {
        var rows = small("pbqp", "failures=40").rows();

        assertThat(rows)
                .allMatch(row ->
                        (int) row.get("interrupting") > 0
                                && (double) row.get("totalGainPercent") >= 0)
                .anyMatch(row -> (long) row.get("improved") > 0);
    }

    @Test
    void smallGangLosesLessWithTheAdvisedIntervalThanWithAFixedOne() throws Exception {
        Map<String, Object> mean = small("intervals", "workers=16", "seeds=2").rows().getLast();

        // Saving for 10 s after every 300 s of work alone costs 1/31 of the time.
        assertThat((double) mean.get("fixedOverhead")).isBetween(1.0 / 31 - 1e-6, 0.04);
        assertThat((double) mean.get("less")).isGreaterThan(0.125);
    }

    @Test
    void lostHeartbeatsAndShortPausesKillNobodyButLongPausesDo() throws Exception {
        Map<String, Object> brief = small("deaths", "nodes=200", "minutes=60").rows().getFirst();
        Map<String, Object> endless =
                small("deaths", "nodes=200", "minutes=60", "pauseSeconds=9").rows().getFirst();

        assertThat(brief.get("falseDeaths")).isEqualTo(0);
        assertThat((long) brief.get("suspicions")).isPositive();
        assertThat((int) endless.get("falseDeaths")).isPositive();
    }
}
