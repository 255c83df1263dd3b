package io.stoker.bench.throughput;

import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveControllers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Submissions over HTTP to the leader of several controllers, each a process: every answer comes
/// after a majority has the jobs on its disk. The jobs are held. With `batch`, so many go into one
/// request, as a workflow, and each is a job of its own.
public final class DurableBenchmark implements Benchmark {

    @Override
    public String name() {
        return "durable";
    }

    @Override
    public String summary() {
        return "submissions a second that three controllers acknowledge, one by one or in batches";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("controllers", "3");
        defaults.put("batch", "1");
        defaults.put("connections", "128");
        defaults.put("jobs", "30000");
        defaults.put("rounds", "5");
        defaults.put("stoker", "./stoker");
        return defaults;
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        int batch = Math.max(1, parameters.whole("batch"));
        int requests = Math.ceilDiv(parameters.whole("jobs"), batch);
        int jobs = requests * batch;
        List<Map<String, Object>> rows = new ArrayList<>();
        double wall = 0;
        double cpu = 0;
        try (LiveControllers controllers =
                LiveControllers.start(
                        parameters.text("stoker"),
                        parameters.whole("controllers"),
                        Optional.empty(),
                        false)) {
            for (int round = 1; round <= parameters.whole("rounds"); round++) {
                double before = controllers.cpuSeconds();
                long start = System.nanoTime();
                submit(controllers, parameters.whole("connections"), requests, body(batch));
                double seconds = (System.nanoTime() - start) / 1e9;
                double used = controllers.cpuSeconds() - before;
                wall += seconds;
                cpu += used;
                rows.add(
                        BenchResult.row(
                                "round",
                                round,
                                "jobsPerSecond",
                                jobs / seconds,
                                "cpuMicrosPerJob",
                                1e6 * used / jobs));
            }
        }
        return result(parameters, (double) jobs * rows.size() / cpu, wall, cpu, rows);
    }

    private static String body(int batch) {
        String job = "\"run\":\"true\",\"held\":true";
        return batch == 1
                ? "{\"name\":\"one\",%s}".formatted(job)
                : IntStream.range(0, batch)
                        .mapToObj(i -> "\"j%d\":{%s}".formatted(i, job))
                        .collect(Collectors.joining(",", "{\"name\":\"many\",\"jobs\":{", "}}"));
    }

    private static void submit(
            LiveControllers controllers, int connections, int requests, String body)
            throws IOException, InterruptedException {
        int leader = controllers.leader().orElse(0);
        AtomicInteger left = new AtomicInteger(requests);
        Callable<Boolean> caller =
                () -> {
                    try (HttpLink link = controllers.connect(leader)) {
                        while (left.getAndDecrement() > 0) {
                            HttpLink.Reply reply =
                                    link.post("/api/v1/jobs?fields=metadata.id", body);
                            if (reply.status() != 201) {
                                throw new IOException("expected 201, found " + reply);
                            }
                        }
                        return true;
                    }
                };
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> done :
                    callers.invokeAll(Collections.nCopies(connections, caller))) {
                done.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        }
    }
}
