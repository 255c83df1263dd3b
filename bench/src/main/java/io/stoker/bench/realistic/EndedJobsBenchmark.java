package io.stoker.bench.realistic;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveCluster;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/// A real controller's live heap while jobs of one size are submitted and cancelled. No two jobs
/// share their text. A refusal, or a job that the history lacks, fails the run.
public final class EndedJobsBenchmark implements Benchmark {

    private static final int CONNECTIONS = 8;
    private static final int SAMPLES = 5;

    @Override
    public String name() {
        return "ended-jobs";
    }

    @Override
    public String summary() {
        return "a controller's live heap while large jobs come and go";
    }

    @Override
    public SortedMap<String, String> defaults() {
        return new TreeMap<>(Map.of("jobs", "50000", "bytes", "50000", "stoker", "./stoker"));
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        int jobs = parameters.whole("jobs", SAMPLES, 10_000_000);
        String text = "x".repeat(parameters.whole("bytes", 0, 100_000));
        try (LiveCluster cluster = LiveCluster.start(parameters.text("stoker"), 1)) {
            List<Map<String, Object>> rows = new ArrayList<>();
            long start = System.nanoTime();
            for (int sample = 0; sample < SAMPLES; sample++) {
                int ended = jobs * (sample + 1) / SAMPLES;
                submitAndCancel(cluster, jobs * sample / SAMPLES, ended, text);
                requireListed(cluster, ended);
                rows.add(
                        BenchResult.row(
                                "ended",
                                ended,
                                "liveHeapMib",
                                cluster.liveHeapMib(),
                                "journalMib",
                                diskMib(cluster, "data/journal"),
                                "dataMib",
                                diskMib(cluster, "data")));
            }
            double cpu = cluster.cpuSeconds();
            return result(parameters, jobs / cpu, (System.nanoTime() - start) / 1e9, cpu, rows);
        }
    }

    private static double diskMib(LiveCluster cluster, String folder) {
        return bytes(cluster.folder().resolve(folder).toFile()) / (double) (1 << 20);
    }

    /// `Files.walk` would fail when the controller deletes a file meanwhile.
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(EndedJobsBenchmark::bytes).sum();
    }

    private static void requireListed(LiveCluster cluster, int ended) throws IOException {
        try (HttpLink link = cluster.connect()) {
            JsonNode page = LiveCluster.json(link.get("/api/v1/jobs?limit=1")).get("metadata");
            if (page.path("remainingItemCount").asInt() + 1 < ended) {
                throw new IOException(
                        "expected a list of %d jobs, found %s".formatted(ended, page));
            }
        }
    }

    private static void submitAndCancel(LiveCluster cluster, int from, int to, String text)
            throws IOException, InterruptedException {
        AtomicInteger next = new AtomicInteger(from);
        Submissions.inParallel(
                CONNECTIONS,
                () -> {
                    try (HttpLink link = cluster.connect()) {
                        for (int i = next.getAndIncrement(); i < to; i = next.getAndIncrement()) {
                            String file =
                                    "{\"run\":\"true\",\"held\":true,\"env\":{\"TEXT\":\""
                                            + i
                                            + text
                                            + "\"}}";
                            JsonNode job =
                                    LiveCluster.json(
                                            link.post(
                                                    "/api/v1/jobs",
                                                    file,
                                                    "Idempotency-Key: submit-" + i));
                            LiveCluster.json(
                                    link.post(
                                            "/api/v1/jobs/" + job.at("/metadata/id") + "/cancel",
                                            "{}",
                                            "Idempotency-Key: cancel-" + i));
                        }
                    }
                    return true;
                });
    }
}
