package io.stoker.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.stoker.control.Outcome;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.PodCommand;
import io.stoker.model.feature.Capability;
import io.stoker.model.feature.PodJob;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.TestWaits;
import io.stoker.server.http.TestServer.Got;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsTest {

    private TestServer server;

    @BeforeEach
    void open() {
        server = new TestServer();
        server.cluster.join("n00", Realm.REAL, 2);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private void runOneJobToItsEnd() {
        long id = server.submit("{\"run\":\"x\",\"gpus\":1,\"retries\":0}");
        server.untilState(id, "RUNNING");
        server.cluster.exit(id, 0, 0);
        server.untilState(id, "COMPLETED");
        long waits = server.submit("{\"run\":\"x\",\"gpus\":2,\"held\":true}");
        server.get("/api/v1/jobs/" + waits);
    }

    @Test
    void aDeletedQueueLeavesNoCountersOrHistograms() {
        server.cluster.ask(at -> new Command.PutQueue(at, new QueueSpec("brief", false), "ada"));
        long id = server.submit("{\"run\":\"x\",\"gpus\":1,\"queue\":\"brief\"}");
        server.untilState(id, "RUNNING");
        server.cluster.exit(id, 0, 0);
        server.untilState(id, "COMPLETED");
        server.cluster.ask(at -> new Command.DeleteQueue(at, "brief", "ada"));

        // Gauges show the finished job until that is forgotten.
        assertThat(server.get("/metrics").body().lines().filter(line -> line.contains("brief")))
                .noneMatch(line -> line.contains("_total{") || line.contains("_bucket{"));
    }

    @Test
    void followsAJobThatChangesWithItsPods() {
        JobSpec pods =
                JobSpec.named("pods")
                        .withWorkers(2)
                        .withWorkload(Workload.told(Workload.PODS_EXECUTOR, "namespace", "a"));
        JobSpec waiting = pods.withLabels(new TreeMap<>(Map.of(PodJob.WAITS, "no volume")));
        server.cluster.ask(at -> new Command.SubmitJob(at, waiting, Optional.empty()));
        String before = server.get("/metrics").body();
        server.cluster.ask(at -> new PodCommand.ReshapeJob(at, 1, pods.withPriority(900), ""));
        server.untilState(1, "RUNNING");
        server.cluster.ask(at -> new PodCommand.ReleaseWorker(at, 1, 1, 0, WorkerExit.SUCCESS));
        server.cluster.ask(at -> new Command.CancelJob(at, 1, "ada", ""));
        server.untilState(1, "CANCELLED");

        assertThat(before).contains("stoker_scheduler_queue_depth{queue=\"default\"} 0.0");
        assertThat(server.get("/metrics").body())
                .contains("wait_seconds_count{priority_class=\"high\"")
                .containsPattern("goodput\\w+_total\\{");
    }

    @Test
    void countsThatAreKeptBetweenScrapesEqualAFreshCount() {
        var random = new Random(7);
        List<String> files =
                List.of(
                        "{\"run\":\"x\",\"gpus\":1}",
                        "{\"run\":\"x\",\"gpus\":2,\"held\":true}",
                        "{\"run\":\"x\",\"gpus\":1,\"workers\":2,\"queue\":\"other\"}",
                        "{\"run\":\"x\",\"gpus\":1,\"array\":\"0-3\"}",
                        "{\"run\":\"x\",\"held\":true}");
        server.cluster.ask(at -> new Command.PutQueue(at, new QueueSpec("other", false), "ada"));
        List<Long> ids = new ArrayList<>();
        for (int step = 0; step < 40; step++) {
            if (ids.isEmpty() || random.nextBoolean()) {
                ids.add(server.submit(files.get(random.nextInt(files.size()))));
            } else {
                long id = ids.remove(random.nextInt(Math.min(2, ids.size())));
                server.cluster.ask(at -> new Command.CancelJob(at, id, "ada", ""));
            }
            Views views = server.cluster.controller().views();
            long index;
            List<String> kept;
            List<String> fresh;
            do {
                index = views.index();
                kept = jobGauges(server.metrics);
                try (Metrics other = Metrics.of(server.cluster.controller(), "1")) {
                    fresh = jobGauges(other);
                }
                views.awaitListeners();
            } while (index != views.index());

            assertThat(kept).isNotEmpty().isEqualTo(fresh);
        }
    }

    private List<String> jobGauges(Metrics metrics) {
        String names =
                "stoker_(jobs|jobs_held|pending_gpus|pending_largest_gang_gpus|scheduler_queue_depth"
                        + "|queue_allocated_gpus|node_job_info)\\{.*";
        return new String(metrics.page("", server.cluster.controller()).body(), UTF_8)
                .lines()
                .filter(line -> line.matches(names))
                .toList();
    }

    @Test
    void countsWhatHappened() {
        runOneJobToItsEnd();

        String text = server.get("/metrics").body();

        assertThat(text)
                .contains("stoker_jobs_submitted_total{kind=\"batch\",queue=\"default\"} 2.0")
                .contains("stoker_jobs_started_total{kind=\"batch\",queue=\"default\"} 1.0")
                .contains(
                        "stoker_jobs_finished_total{kind=\"batch\",outcome=\"completed\",queue=\"default\"} 1.0")
                .contains("stoker_jobs{queue=\"default\",state=\"completed\"} 1.0")
                .contains("stoker_pending_jobs{queue=\"default\",reason=\"JobHeldUser\"} 1.0")
                .contains(
                        "stoker_gpus{gpu_type=\"H100\",pool=\"real\",state=\"idle\",virtual=\"true\"} 2.0")
                .contains(
                        "stoker_job_queue_wait_seconds_count{priority_class=\"normal\",queue=\"default\"} 1")
                .contains("stoker_scheduler_decisions_total{action=\"place\"} 1.0")
                .contains("stoker_leader 1.0")
                .contains("stoker_scheduler_search_limits_total{limit=\"easy_heads\"} 0.0")
                .contains("stoker_build_info{")
                .contains("jvm_threads_current")
                .contains("process_cpu_seconds_total")
                .contains(
                        "stoker_http_request_duration_seconds_bucket{code=\"201\",method=\"POST\",route=\"/api/v1/jobs\",le=");
    }

    @Test
    void hasAtLeastThirtyFamiliesOfItsOwn() {
        runOneJobToItsEnd();

        Set<String> families = new TreeSet<>();
        server.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("# TYPE stoker_"))
                .forEach(line -> families.add(line.split(" ")[2]));

        assertThat(families).hasSizeGreaterThanOrEqualTo(40);
    }

    @Test
    void forgetsSeriesOfWhatIsGone() {
        long id = server.submit("{\"run\":\"x\",\"gpus\":1,\"retries\":0}");
        server.untilState(id, "RUNNING");
        String join =
                "stoker_node_job_info{job=\""
                        + id
                        + "\",job_id=\""
                        + id
                        + "\",node=\"n00\",queue=\"default\"} 1";
        assertThat(server.get("/metrics").body()).contains(join);

        server.cluster.exit(id, 0, 0);
        server.untilState(id, "COMPLETED");

        assertThat(server.get("/metrics").body()).doesNotContain(join);
    }

    @Test
    void speaksTheFormatThatIsAskedFor() {
        runOneJobToItsEnd();

        Got openMetrics =
                server.get("/metrics", "Accept", "application/openmetrics-text; version=1.0.0");
        Got protobuf =
                server.get(
                        "/metrics",
                        "Accept",
                        "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited");

        assertThat(openMetrics.header("content-type")).startsWith("application/openmetrics-text");
        assertThat(openMetrics.body()).endsWith("# EOF\n");
        assertThat(protobuf.header("content-type")).startsWith("application/vnd.google.protobuf");
        assertThat(protobuf.body()).contains("stoker_job_queue_wait_seconds");
    }

    @Test
    void showsGpusUnderTheNamesOfDcgm() {
        server.cluster
                .controller()
                .viewStore()
                .telemetry(
                        0,
                        List.of(
                                new Views.GpuReading(
                                        0, true, true, .5, 1 << 30, 61, 400, 1_000_000, 0, 0)));

        String text = server.get("/metrics/gpu").body();

        assertThat(text)
                .contains(
                        "DCGM_FI_DEV_GPU_UTIL{Hostname=\"n00\",UUID=\"\",device=\"nvidia0\",gpu=\"0\",gpu_type=\"H100\",hostname=\"n00\",modelName=\"H100\",simulated=\"true\"} 50.0")
                .contains("DCGM_FI_DEV_FB_USED")
                .contains(
                        "DCGM_FI_DEV_FB_FREE{",
                        "DCGM_FI_DEV_SM_CLOCK{",
                        "DCGM_FI_PROF_PIPE_TENSOR_ACTIVE{")
                .contains("DCGM_FI_DEV_POWER_USAGE");
    }

    @Test
    @Tag("system")
    void passesPromtool() throws Exception {
        Assumptions.assumeTrue(
                onPath("promtool"), "promtool is not installed (Debian package prometheus)");
        runOneJobToItsEnd();
        Process promtool =
                new ProcessBuilder("promtool", "check", "metrics")
                        .redirectErrorStream(true)
                        .start();
        try (OutputStream in = promtool.getOutputStream()) {
            in.write(server.get("/metrics").body().getBytes(StandardCharsets.UTF_8));
        }
        String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(promtool.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(said).isEmpty();
        assertThat(promtool.exitValue()).isZero();
    }

    @Test
    @Tag("system")
    void isScrapedByARealPrometheus(@TempDir Path dir) throws Exception {
        Assumptions.assumeTrue(
                onPath("prometheus"), "prometheus is not installed (Debian package prometheus)");
        runOneJobToItsEnd();
        Path config = dir.resolve("prometheus.yml");
        Files.writeString(
                config,
                """
                global: {scrape_interval: 1s}
                scrape_configs:
                  - job_name: stoker
                    static_configs: [{targets: ["127.0.0.1:%d"]}]
                """
                        .formatted(server.port()));
        int port = FreePorts.next();
        Process prometheus =
                new ProcessBuilder(
                                "prometheus",
                                "--config.file=" + config,
                                "--storage.tsdb.path=" + dir.resolve("data"),
                                "--enable-feature=native-histograms",
                                "--web.listen-address=127.0.0.1:" + port)
                        .redirectErrorStream(true)
                        .redirectOutput(dir.resolve("prometheus.log").toFile())
                        .start();
        try {
            assertThat(value(port, "up{job=\"stoker\"}")).isEqualTo("1");
            assertThat(value(port, "stoker_jobs_finished_total{outcome=\"completed\"}"))
                    .isEqualTo("1");
            assertThat(value(port, "histogram_count(stoker_job_queue_wait_seconds)"))
                    .isEqualTo("1");
        } finally {
            prometheus.destroy();
            if (!prometheus.waitFor(20, TimeUnit.SECONDS)) {
                prometheus.destroyForcibly();
            }
        }
    }

    // Prometheus scrapes on its own clock: ask until it has.
    private static String value(int port, String query) {
        URI uri =
                URI.create(
                        "http://127.0.0.1:"
                                + port
                                + "/api/v1/query?query="
                                + URLEncoder.encode(query, StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(5)).build();
        JsonMapper json = JsonMapper.builder().build();
        String value = "/data/result/0/value/1";
        try (HttpClient client = HttpClient.newHttpClient()) {
            return TestWaits.await()
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            () ->
                                    json.readTree(
                                            client.send(
                                                            request,
                                                            HttpResponse.BodyHandlers.ofString())
                                                    .body()),
                            answer -> answer.at(value).isTextual())
                    .at(value)
                    .asText();
        }
    }

    private static boolean onPath(String program) {
        for (String dir : System.getenv("PATH").split(":")) {
            if (Files.isExecutable(Path.of(dir, program))) {
                return true;
            }
        }
        return false;
    }

    @Test
    void countsASessionAsGoodputHoweverItEnds() {
        long id =
                server.submit(
                        "{\"run\":\"x\",\"gpus\":1,\"retries\":0,\"labels\":{\"stoker/idle-seconds\":\"60\"}}");
        server.untilState(id, "RUNNING");
        server.cluster.exit(id, 0, 1);
        server.untilState(id, "FAILED");
        assertThat(server.get("/metrics").body())
                .contains("stoker_gpu_goodput_seconds_total{")
                .doesNotContain("\"recompute\"");
    }

    @Test
    void countsTheSameGpuTimeAsTheLedgerWhenAWorkersChargeChanges() {
        NamedResources one = NamedResources.NONE.plusOtherGpus(1_000);
        NamedResources two = one.plusOtherGpus(1_000);
        server.cluster.join(
                Capability.withPods(
                        NodeSpec.simulated("pods", 2, "A100").withRealm(Realm.REAL).toBuilder()
                                .leaseMillis(0)
                                .labels(new TreeMap<>(Map.of(NodeSelector.KUBERNETES, "true")))
                                .named(two)
                                .build(),
                        FeatureLevel.NEWEST));
        JobSpec pod =
                JobSpec.builder("pod")
                        .worker(WorkerRequest.gpus(0).withNamed(one))
                        .workload(Workload.told(Workload.PODS_EXECUTOR, "namespace", "a"))
                        .build();
        server.cluster.ask(at -> new Command.SubmitJob(at, pod, Optional.empty()));
        server.untilState(1, "RUNNING");
        Allocation to = new Allocation(0, 1, 0, 0, 0, 0).withSize(0, 0, two);
        assertThat(server.cluster.ask(at -> new PodCommand.MoveWorker(at, 1, 1, to)))
                .isInstanceOf(Outcome.Done.class);
        server.cluster.exit(1, 0, 0);
        server.untilState(1, "COMPLETED");

        long held = server.cluster.controller().views().job(1).orElseThrow().account().held();
        TestWaits.await()
                .until(
                        () ->
                                server.get("/metrics")
                                        .body()
                                        .lines()
                                        .filter(line ->
                                                line.startsWith(
                                                        "stoker_gpu_allocated_seconds_total{gpu_type=\"A100\""))
                                        .map(line ->
                                                Math.round(
                                                        1e6
                                                                * Double.parseDouble(
                                                                        line.split(" ")[1])))
                                        .toList(),
                        List.of(held)::equals);
    }
}
