package io.stoker.bench.throughput;

import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.LiveAgent;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.bench.rig.Submitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/// How throughput grows as real agents join one controller. Each agent is a process with one slot,
/// and each job a process that sleeps, so one machine can stand for many.
public final class AgentsBenchmark implements Benchmark {
    private static final int MAX_AGENTS = 200;

    @Override
    public String name() {
        return "agents";
    }

    @Override
    public String summary() {
        return "jobs a second and the time of a scrape, by number of real agents";
    }

    @Override
    public SortedMap<String, String> defaults() {
        return new TreeMap<>(
                Map.of(
                        "agents",
                        "2,10,50",
                        "jobsEach",
                        "5",
                        "jobSeconds",
                        "4",
                        "stoker",
                        "./stoker"));
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        var sizes = new TreeSet<>(parameters.wholes("agents"));
        if (sizes.first() < 1 || sizes.last() > MAX_AGENTS) {
            throw new IllegalArgumentException(
                    "agents: expected 1 to %d, found %s"
                            .formatted(MAX_AGENTS, parameters.text("agents")));
        }
        int jobsEach = parameters.whole("jobsEach", 1, 100);
        int jobSeconds = parameters.whole("jobSeconds", 1, 600);
        String stoker = parameters.text("stoker");
        List<LiveAgent> agents = new ArrayList<>();
        List<Map<String, Object>> rows = new ArrayList<>();
        try (LiveCluster cluster = LiveCluster.start(stoker, 0)) {
            double rate = 0;
            for (int size : sizes) {
                // One at a time, because they share the machine's cores.
                while (agents.size() < size) {
                    agents.add(new LiveAgent(stoker, cluster, "n" + agents.size(), 1));
                    cluster.awaitSlots(agents.size());
                }
                // An agent's first job loads its classes.
                runJobs(cluster, size, jobSeconds);
                rate = size * jobsEach / runJobs(cluster, size * jobsEach, jobSeconds);
                rows.add(
                        BenchResult.row(
                                "agents",
                                size,
                                "jobsPerSecond",
                                rate,
                                "efficiency",
                                rate * jobSeconds / size,
                                "scrapeMillis",
                                cluster.scrapeMillis()));
            }
            return result(
                    parameters, rate, cluster.sinceLaunchSeconds(), cluster.cpuSeconds(), rows);
        } finally {
            closeAll(agents);
        }
    }

    /// Side by side, because each waits some seconds for its controller before it stops.
    private static void closeAll(List<LiveAgent> agents) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            agents.stream()
                    .map(agent -> CompletableFuture.runAsync(() -> close(agent), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static void close(LiveAgent agent) {
        try {
            agent.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return seconds from the first submission until all have completed}
    private static double runJobs(LiveCluster cluster, int jobs, int seconds)
            throws IOException, InterruptedException {
        var submitter = new Submitter(cluster, 2);
        long began = System.nanoTime();
        submitter.submit(jobs, 0, _ -> "{\"gpus\":1,\"run\":\"sleep %d\"}".formatted(seconds));
        submitter.awaitAllCompleted();
        return (System.nanoTime() - began) / 1e9;
    }
}
