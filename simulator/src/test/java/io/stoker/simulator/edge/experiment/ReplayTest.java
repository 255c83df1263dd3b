package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.simulator.edge.trace.PlainTrace;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.edge.trace.TraceFormat;
import io.stoker.simulator.edge.trace.TraceSource;
import io.stoker.simulator.plan.BackTest;
import io.stoker.simulator.report.JobRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A replay is the recorded work, and no measure leaves a job or a wait out.
class ReplayTest {
    private static final String SACCT =
            "JobID|Account|Partition|QOS|Priority|Submit|Eligible|Start|Elapsed|State|AllocTRES\n";
    private static final String PLAIN = "submit_s,workers,gpus,duration_s,priority,queue,wait_s\n";
    private static final String ONE_GPU = "cluster: {nodes: 1, gpus: 1}\n";
    private static final String GROUPS =
            "cluster: {groups: {new: {nodes: 1, type: A100}, old: {nodes: 4, gpus: 2, type: V100}, host: {nodes: 1, gpus: 0, cpus: 200, memory: 64}}}\n";

    @TempDir private Path folder;

    private Result run(String experiment, String trace, String keys) throws IOException {
        Files.writeString(folder.resolve("jobs.txt"), trace);
        return run(experiment + "\nworkload: {trace: jobs.txt" + keys + "}");
    }

    private Result run(String experiment) {
        Result result =
                Simulation.run(
                        new Experiments(new TraceFolder(Optional.empty(), folder))
                                .parse("test", experiment, "test", folder, Map.of()),
                        ProgressListener.NONE);
        assertThat(result.measures().violations()).isEmpty();
        return result;
    }

    /// A job of one hour; its times are seconds.
    private static String job(String owner, int submit, int eligible, int start, String resources) {
        long origin = 1_772_442_000;
        return "1|%s|%d|%d|%d|01:00:00|COMPLETED|%s\n"
                .formatted(owner, origin + submit, origin + eligible, origin + start, resources);
    }

    private static List<Double> starts(Result result) {
        return result.measures().jobs().stream().map(JobRow::startedSeconds).toList();
    }

    private static double number(Result result, String name) {
        return result.numbers().get(name).orElseThrow();
    }

    @Test
    void jobsKeepNodesTypesCoresAndEligibilityAlsoAsAPlainTrace() throws IOException {
        String dump =
                SACCT
                        + job("a|||", 0, 0, 0, "gres/gpu:v100=4,node=4")
                        + job("b|||", 1, 1, 1, "gres/gpu:a100=8,node=1")
                        + job("b|||", 2, 2, 3600, "gres/gpu:v100=2,node=1")
                        + job("c|||", 3, 50, 50, "cpu=200,mem=1G,node=1")
                        + job("c|||", 60, 60, 3650, "cpu=150,node=1");
        String experiment = GROUPS + "backfill: easy";

        Result result = run(experiment, dump, "");

        assertThat(starts(result)).containsExactly(0.0, 1.0, 3600.0, 50.0, 3650.0);
        assertThat(result.measures().recordedWaitSeconds())
                .isEqualTo(result.measures().waitSeconds());
        assertThat(result.backTest().orElseThrow().verdict()).startsWith("simulated waits agree");
        var plain = new StringBuilder();
        PlainTrace.write(
                new TraceSource(folder.resolve("jobs.txt"), TraceFormat.SACCT).rows(8, "").rows(),
                List.of(),
                plain);
        assertThat(run(experiment, plain.toString(), "").measures().jobs())
                .isEqualTo(result.measures().jobs());
        assertThat(starts(run(experiment, dump, ", details: false")))
                .containsExactly(0.0, 3600.0, 2.0);
    }

    @Test
    void whatTheClusterLacksIsNamedAndTheJobStillRuns() throws IOException {
        Result result =
                run(
                        "cluster: {nodes: 2, gpus: 4}",
                        SACCT
                                + job(
                                        "a|big||",
                                        0,
                                        0,
                                        0,
                                        "cpu=999,gres/gpu:a100=8,license/x=1,node=1"),
                        "");

        assertThat(result.measures().jobsCompleted()).isOne();
        assertThat(String.join("\n", result.notices()))
                .contains(
                        "license/x",
                        "GPU type that the cluster lacks",
                        "other workers",
                        "more cores",
                        "outside their partition");
    }

    @ParameterizedTest
    @CsvSource({"|||10, |||90000", "|||4294901758, |||4294901759", "||normal|, ||urgent|"})
    void recordedPriorityOrQosPreemptsAndTheVictimsWaitCounts(String low, String high)
            throws IOException {
        Result result =
                run(
                        ONE_GPU
                                + "order: priority\npreemption: priority\nqueues: {qos/urgent: {priority: 900}}",
                        SACCT
                                + job("a" + low, 0, 0, 0, "gres/gpu=1")
                                + job("a" + high, 600, 600, 600, "gres/gpu=1"),
                        "");

        assertThat(number(result, "preemptions")).isOne();
        assertThat(number(result, "firstWaitSeconds.mean")).isZero();
        assertThat(number(result, "waitSeconds.mean")).isEqualTo(1800);
        assertThat(number(result, "usefulTimeRatio"))
                .isCloseTo(7200 / (7800.0 + 3600), within(1e-9));
    }

    @Test
    void anAccountsLimitAndAPartitionsNodesBothBind() throws IOException {
        String queues =
                "queues: {lab/a: {maxJobs: 1}, fast: {nodeSelector: group=new}}\nstrict: false";
        String dump =
                SACCT
                        + job("a|fast||", 0, 0, 0, "gres/gpu=8")
                        + job("a|||", 0, 0, 0, "gres/gpu=1")
                        + job("b|fast||", 0, 0, 0, "gres/gpu=1")
                        + job("c|||", 0, 0, 0, "gres/gpu=1");

        Result result = run(GROUPS + queues, dump, "");

        assertThat(starts(result)).containsExactly(0.0, 3600.0, 3600.0, 0.0);
        assertThat(result.measures().jobs())
                .extracting(JobRow::queue)
                .containsExactly("lab/a", "lab/a", "fast", "c");
        assertThat(number(result, "waitReasonRatio.QueueLimit")).isEqualTo(0.5);
    }

    @Test
    void onlyAbsentQueuesAreDrawnAndNamesWithDotsStayWhole() throws IOException {
        Result result =
                run(
                        ONE_GPU + "queues: {a: {weight: 1}}",
                        PLAIN + "0,1,1,10,,a,\n0,1,1,10,,a.mean,\n0,1,1,10,,,\n",
                        "");

        assertThat(result.notices())
                .contains("1 of 3 jobs have no recorded queue, so the seed draws one");
        assertThat(new ObjectMapper().readTree(ResultFiles.json(result)).at("/jobsByQueue"))
                .hasToString("{\"a\":2,\"a.mean\":1}");
    }

    @Test
    void jobsThatStillWaitCountAndRejectedOnesAreNamed() throws IOException {
        Result result =
                run(
                        "cluster: {nodes: 2, gpus: 1}\nhorizon: 8h",
                        PLAIN + "0,2,1,36000,,,\n".repeat(9) + "0,1,2,1,,,\n",
                        "");

        assertThat(number(result, "waitSeconds.p50")).isEqualTo(8 * 3600);
        assertThat(number(result, "waitUnderRatio.1h")).isEqualTo(0.1);
        assertThat(number(result, "jobsRejected")).isOne();
        assertThat(String.join("\n", result.notices()))
                .contains("8 jobs still waiting", "rejected");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "late: {nodes: 1, after: 3d}\nreservations: [{name: m, kind: maintenance, nodes: [node-00000]}]",
                "reservations: [{name: m, kind: maintenance, duration: 3d, rack: rack-0000}]"
            })
    void aRunWaitsForWhatIsScheduled(String cause) throws IOException {
        assertThat(
                        starts(
                                run(
                                        "cluster: {nodes: 2, gpus: 1}\n" + cause,
                                        PLAIN + "60,1,1,10,,,\n",
                                        "")))
                .containsExactly(3 * 86_400.0);
    }

    @Test
    void aRunGoesOnThroughRepairsAndASpareHelps() throws IOException {
        String rest =
                "\nfailures: {profile: llama3, rate: 250, repair: 5h, racks: off}\ncheckpoint: 10m";
        Result none = run("cluster: {nodes: 8}" + rest, PLAIN + "0,8,8,10d,,,\n", "");
        Result spare = run("cluster: {nodes: 10}" + rest, PLAIN + "0,8,8,10d,,,\n", "");

        assertThat(none.measures().jobsCompleted()).isOne();
        assertThat(number(none, "usefulTimeRatio"))
                .isCloseTo(864_000 / number(none, "makespanSeconds"), within(0.01))
                .isLessThan(number(spare, "usefulTimeRatio") - 0.1);
        assertThat(number(none, "availabilityRatio"))
                .isCloseTo(
                        1 - number(none, "waitSeconds.mean") / number(none, "makespanSeconds"),
                        within(0.01));
    }

    @Test
    void anEarlyEndIsReportedAndNoRepairIsAwaitedForALimit() throws IOException {
        Result result =
                run(
                        "cluster: {nodes: 64}\nfailures: llama3\nqueues: {a: {maxGpus: 1}}",
                        PLAIN + "0,1,2,10,,a,\n0,1,1,10,,a,\n",
                        "");

        assertThat(result.notices())
                .anyMatch(notice ->
                        notice.startsWith("the run ended early, after 10 s")
                                && notice.contains("1 job still waiting"));
    }

    @Test
    void theEndOfAServicesLoadIsNoEarlyEnd() {
        Result result =
                run(
                        "cluster: {nodes: 1}\nservices: {chat: {gpus: 1, replicas: 1, load: {rates: [4, 4], step: 10m}}}");

        assertThat(result.notices()).isEmpty();
    }

    @Test
    void stallsAreOfferedAndReplayed() throws IOException {
        String trace = PLAIN + "0,1,1,100,,,0\n50,1,1,100,,,19950\n60,1,1,100,,,20040\n";

        Result plain = run(ONE_GPU, trace, "");
        Result replayed = run(ONE_GPU, trace, ", stalls: 15m");

        assertThat(plain.notices())
                .singleElement()
                .asString()
                .contains("1 stall of", "workload.stalls=15m");
        assertThat(plain.backTest().orElseThrow().verdict()).contains("are shorter");
        assertThat(starts(replayed)).containsExactly(0.0, 20_000.0, 20_100.0);
        assertThat(number(replayed, "waitReasonRatio.RecordedStall")).isGreaterThan(0.99);
    }

    @Test
    void theFitUsesOnlyTheFirstHalf() throws IOException {
        var trace = new StringBuilder(PLAIN);
        for (int i = 0; i < 20; i++) {
            trace.append("%d,1,1,10,,,%d\n".formatted(1_000 * i, i < 10 ? 20 : 70));
        }

        BackTest.Line fitted =
                run(ONE_GPU + "startup: 10s", trace.toString(), "")
                        .backTest()
                        .orElseThrow()
                        .byHalf()
                        .getLast();

        assertThat(fitted.simulated().mean()).isEqualTo(20);
        assertThat(fitted.recorded().mean()).isEqualTo(70);
    }

    @Test
    void theRangeSpansTheSimulatedWaitAndItsCorrectionByEachHalf() throws IOException {
        var trace = new StringBuilder(PLAIN);
        for (int i = 0; i < 20; i++) {
            trace.append("%d,1,1,10,,,%d\n".formatted(1_000 * i, i < 10 ? 25 : 70));
        }

        BackTest test =
                run(ONE_GPU + "startup: 10s", trace.toString(), "").backTest().orElseThrow();

        assertThat(test.meanRange()).isEqualTo(new BackTest.Range(10, 70));
        assertThat(test.ranges()).contains("the mean wait is 10 s to 70 s");
    }

    @Test
    void ratesOfOneTimeAreAddedUpAndNamed() throws IOException {
        Files.writeString(
                folder.resolve("load.csv"), "time,requests_per_second\n0,5\n60,5\n0,1\n60,1\n");

        Result result = run(ONE_GPU + "services: {s: {load: {trace: load.csv}}}");

        assertThat(number(result, "services.s.requests")).isCloseTo(720, within(0.01));
        assertThat(result.notices()).anyMatch(notice -> notice.contains("2 rows repeat"));
    }
}
