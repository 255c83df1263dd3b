package io.stoker.dist.verb.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.stoker.dist.Shell;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlanVerbTest {
    @TempDir private Path folder;

    private Shell.Ran run(String experiment, String words) throws IOException {
        Files.writeString(folder.resolve("e.yaml"), experiment);
        Files.writeString(
                folder.resolve("jobs.csv"),
                "submit_s,workers,gpus,duration_s,queue,wait_s\n0,1,8,600,<b>,0\n0,2,8,600,a,600\n0,2,8,600,a,1200\n");
        return new Shell(folder).run(words.split(" "));
    }

    private Json plan(String experiment, String words) throws IOException {
        Shell.Ran ran = run(experiment, "plan e.yaml -o json " + words);
        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        return JsonReader.read(ran.out());
    }

    /// The least servers with which the 95th percentile of the wait is below so many service times.
    private static int erlang(double load, double wait) {
        double blocked = 1;
        for (int servers = 1; ; servers++) {
            blocked = load * blocked / (servers + load * blocked);
            double waits = servers * blocked / (servers - load * (1 - blocked));
            if (servers > load && waits * Math.exp(-(servers - load) * wait) < 0.05) {
                return servers;
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'jobsPerMinute: 0.1', 6", "'load: 2', 20"})
    @Slow
    void agreesWithErlangAlsoWhereTheLoadIsAShareOfTheCluster(String rate, double load)
            throws IOException {
        Json plan =
                plan(
                        "cluster: {nodes: 10, gpus: 1}\nworkload: {generate: poisson, jobs: 3000, meanDuration: 1h, %s}"
                                .formatted(rate),
                        "--goal waitSeconds.p95<10m --vary nodes=1..300 --seeds 1..3");

        assertThat(plan.at("answer").at("nodes").whole())
                .isCloseTo(erlang(load, 1 / 6.0), within(1L));
        assertThat(plan.at("policies").items().getFirst().at("points").items())
                .hasSizeLessThanOrEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{trace: jobs.csv}",
                "{trace: jobs.csv, tooLarge: leave-out}",
                "{generate: poisson, jobs: 20, sizes: [1, 2x8]}"
            })
    void aClusterThatCannotHoldEveryJobMeetsNoGoal(String workload) throws IOException {
        assertThat(
                        plan(
                                        "cluster: {nodes: 4}\nworkload: " + workload,
                                        "--goal waitSeconds.mean<1d --vary nodes=1..8")
                                .at("answer")
                                .at("nodes")
                                .whole())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "{nodes: 8}; {borrow: 0}; quota.a=0..64; quota; 32",
                "{nodes: 2}; {}; spares=0..9; spares; 3",
                "{groups: {x: {nodes: 1}, y: {nodes: 1}}}; {nodeSelector: hostname=y-node-00000}; nodes.y=1..9; nodes.y; 4"
            })
    void variesAQuotaSparesAndAGroup(
            String cluster, String queue, String range, String key, int least) throws IOException {
        Json plan =
                plan(
                        "cluster: %s\nqueues: {a: %s}\nworkload: {trace: jobs.csv}"
                                .formatted(cluster, queue),
                        "--goal waitSecondsByQueue.a.p95<1m --vary " + range);

        assertThat(plan.at("answer").fields().get(key).whole()).isEqualTo(least);
    }

    @Test
    void findsACheckpointIntervalBetweenTwoThatMiss() throws IOException {
        Json plan =
                plan(
                        "cluster: {nodes: 10}\nworkload: {generate: poisson, jobs: 1, meanDuration: 9000d, sizes: 8x8}\nfailures: {profile: llama3, rate: 500, repair: 10m}\nsaving: {size: 80, tier: peer, bandwidth: 8, background: false}\nhorizon: 5d",
                        "--goal usefulTimeRatio>90% --vary checkpoint=30s..8h --seeds 1..2");

        assertThat(plan.at("answer").at("checkpointSeconds").whole()).isBetween(120L, 600L);
        assertThat(
                        plan.at("policies")
                                .items()
                                .getFirst()
                                .at("points")
                                .items()
                                .getLast()
                                .at("meetsGoal"))
                .isEqualTo(Json.of(false));
    }

    @Test
    void aTraceGivesAPageWithTheBackTestAlsoWithoutAnAnswer() throws IOException {
        Shell.Ran ran =
                run(
                        "",
                        "plan jobs.csv --goal waitSeconds.p95<1m --vary nodes=1..4 --vary order=fifo,sjf --out p.html");

        assertThat(ran.code()).as(ran.err()).isOne();
        assertThat(ran.out()).contains("None of the values", "order=sjf", "simulated waits agree");
        assertThat(folder.resolve("p.html"))
                .content()
                .contains("<svg", "Back-test", "Assumptions", "queue &lt;b&gt;")
                .doesNotContain("href=", "src=", "NaN");
    }

    @ParameterizedTest
    @CsvSource({
        "plan e.yaml --vary nodes=2..4, --goal: expected",
        "plan e.yaml --goal waitSeconds.p96<1m --vary nodes=2..4, no measure is called",
        "plan e.yaml --goal waitSecondsByQueue.z.mean<1m --vary nodes=2..4, no measure is called",
        "plan e.yaml --goal usefulTimeRatio>95 --vary nodes=2..4, 0.95 or 95%",
        "plan e.yaml --goal waitSeconds.p95<1m --vary nodes=4..2, a rising range",
        "plan e.yaml --goal waitSeconds.p95<1m --vary quota.z=1..2, one of the queues",
        "plan e.yaml --goal waitSeconds.p95<1m --vary nodes=2..4 --out no/p.html, --out: expected",
        "compare e.yaml --measure waitSecond.mean, did you mean waitSeconds.mean"
    })
    void namesWhatIsWrong(String words, String message) throws IOException {
        Shell.Ran ran = run("cluster: {nodes: 2}\nworkload: {trace: jobs.csv}", words);

        assertThat(ran.err()).contains(message);
        assertThat(ran.code()).isEqualTo(2);
    }

    @Test
    void compareNamesTheRowThatLostJobs() throws IOException {
        assertThat(
                        run(
                                        "cluster: {nodes: 2}\nworkload: {trace: jobs.csv, tooLarge: leave-out}",
                                        "compare e.yaml --vary cluster.nodes=1,2")
                                .err())
                .contains("note: cluster.nodes=1: 2 of 3 jobs");
    }

    @Test
    void anEarlyEndBeforeTheHorizonMeetsNoGoal() throws IOException {
        Json plan =
                plan(
                        "cluster: {nodes: 8}\nhorizon: 9d\nqueues: {a: {borrow: 0}}\nworkload: {trace: jobs.csv}",
                        "--goal waitSeconds.p95<1h --vary quota.a=0..64");

        assertThat(plan.at("answer").at("quota").whole()).isEqualTo(16);
    }
}
