package io.stoker.bench.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.CountingWork;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveAgent;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.dist.recovery.CountingJobs.Run;
import io.stoker.simulator.report.Distribution;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Kills a worker again and again and times the way back to its checkpoint; or freezes the agent
/// above it and times until the job runs elsewhere. Fails when more work is lost than what was done
/// since the last checkpoint. With `gangKills` or `gangFreezes` it runs [GangFaults] instead.
public final class RecoverBenchmark implements Benchmark {

    private static final int MOST_RETRIES = 1_000;
    private static final int MOST_STEPS = 10_000_000;
    private static final long LOOK_MILLIS = 20;
    private static final long FENCED_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long SEEN_WITHIN_NANOS = TimeUnit.MINUTES.toNanos(5);

    @Override
    public String name() {
        return "recover";
    }

    @Override
    public String summary() {
        return "from `kill -9` of a worker to its next attempt; with freeze=N, from a frozen agent; gangKills=N and gangFreezes=N compare replacement with restart";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("kills", "200");
        defaults.put("freeze", "0");
        defaults.put("gangKills", "0");
        defaults.put("gangFreezes", "0");
        defaults.put("saveEvery", "10");
        defaults.put("stepMillis", "30");
        defaults.put("stoker", "./stoker");
        return defaults;
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        int freeze = parameters.whole("freeze");
        int kills = parameters.whole("kills");
        if (kills < 1 || kills > MOST_RETRIES) {
            throw new IllegalArgumentException(
                    "kills: expected 1 to %d, found %d".formatted(MOST_RETRIES, kills));
        }
        int saveEvery = parameters.whole("saveEvery");
        int stepMillis = parameters.whole("stepMillis");
        if (saveEvery < 1 || stepMillis < 1) {
            throw new IllegalArgumentException(
                    "saveEvery, stepMillis: expected 1 or more, found %d and %d"
                            .formatted(saveEvery, stepMillis));
        }
        int gangKills = parameters.whole("gangKills");
        int gangFreezes = parameters.whole("gangFreezes");
        if (gangKills > 0 || gangFreezes > 0) {
            try (LiveCluster cluster =
                    LiveCluster.start(
                            parameters.text("stoker"), 0, LiveCluster.NO_WAIT_FOR_NODES)) {
                var rows = GangFaults.measure(cluster, parameters, gangKills, gangFreezes);
                return result(parameters, cluster, rows, 3 * (gangKills + gangFreezes));
            }
        }
        // Enough for all rounds; what is left ends with the folder.
        var pace = new CountingWork.Pace(MOST_STEPS, stepMillis, saveEvery, MOST_RETRIES);
        try (CountingWork work = new CountingWork(pace);
                LiveCluster cluster =
                        LiveCluster.start(
                                parameters.text("stoker"),
                                freeze > 0 ? 0 : 1,
                                LiveCluster.NO_WAIT_FOR_NODES)) {
            List<Map<String, Object>> rows =
                    freeze > 0
                            ? freeze(cluster, work, parameters, freeze)
                            : kill(cluster, work, kills, saveEvery, stepMillis);
            return result(parameters, cluster, rows, freeze > 0 ? freeze : kills);
        }
    }

    private BenchResult result(
            Parameters parameters,
            LiveCluster cluster,
            List<Map<String, Object>> rows,
            int rounds) {
        double cpu = cluster.cpuSeconds();
        return result(
                parameters,
                rounds / cpu,
                rows.stream()
                        .mapToDouble(row -> (double) Objects.requireNonNull(row.get("sum")))
                        .max()
                        .orElse(0),
                cpu,
                rows);
    }

    private static List<Map<String, Object>> kill(
            LiveCluster cluster, CountingWork work, int kills, int saveEvery, int stepMillis)
            throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(1);
        double[] seconds = new double[kills];
        long mostLost = 0;
        try (HttpLink link = cluster.connect()) {
            long job = work.submit(link);
            Run run = work.await(job, "its first attempt", _ -> true);
            for (int i = 0; i < kills; i++) {
                work.awaitSteps(run, saveEvery + random.nextInt(saveEvery));
                // At any moment of a step.
                Thread.sleep(random.nextInt(stepMillis));
                Run killed = run;
                long start = System.nanoTime();
                if (!work.jobs().kill(killed)) {
                    throw new IllegalStateException("expected a live process of " + killed);
                }
                run = work.await(job, "its next attempt", next -> next.epoch() != killed.epoch());
                seconds[i] = (System.nanoTime() - start) / 1e9;
                long done = work.jobs().lastStep(killed);
                mostLost = Math.max(mostLost, CountingWork.lost(killed, done, run, saveEvery + 1));
            }
        }
        return List.of(row("killed worker runs again", seconds, 5, mostLost));
    }

    /// The newest checkpoint may have its only copy on the node that froze, or not be heard of yet.
    /// Then the one before it counts.
    private static List<Map<String, Object>> freeze(
            LiveCluster cluster, CountingWork work, Parameters parameters, int rounds)
            throws IOException, InterruptedException {
        double[] detected = new double[rounds];
        double[] again = new double[rounds];
        long mostLost = 0;
        String stoker = parameters.text("stoker");
        int saveEvery = parameters.whole("saveEvery");
        try (LiveAgent first = new LiveAgent(stoker, cluster, "n1", 1);
                LiveAgent second = new LiveAgent(stoker, cluster, "n2", 1)) {
            cluster.awaitSlots(2);
            try (HttpLink link = cluster.connect()) {
                long job = work.submit(link);
                Run run = work.await(job, "its first attempt", _ -> true);
                for (int i = 0; i < rounds; i++) {
                    awaitUp(link, 2);
                    work.awaitSteps(run, 4L * saveEvery);
                    Run frozen = run;
                    LiveAgent agent = frozen.node().equals(first.name()) ? first : second;
                    long start = System.nanoTime();
                    agent.freeze();
                    long done = work.jobs().lastStep(frozen);
                    awaitUp(link, 1);
                    detected[i] = (System.nanoTime() - start) / 1e9;
                    run = work.await(job, "its next", next -> next.epoch() != frozen.epoch());
                    again[i] = (System.nanoTime() - start) / 1e9;
                    mostLost =
                            Math.max(
                                    mostLost,
                                    CountingWork.lost(frozen, done, run, 2L * saveEvery + 1));
                    agent.thaw();
                    awaitGone(work, frozen);
                }
            }
        }
        return List.of(
                row("frozen agent suspected", detected, 5, mostLost),
                row("its job runs elsewhere", again, 10, mostLost));
    }

    static void awaitUp(HttpLink link, int wanted) throws IOException, InterruptedException {
        long until = System.nanoTime() + SEEN_WITHIN_NANOS;
        long up;
        do {
            if (System.nanoTime() > until) {
                throw new IllegalStateException("expected %d nodes to be up".formatted(wanted));
            }
            Thread.sleep(LOOK_MILLIS);
            up = 0;
            for (JsonNode node : LiveCluster.json(link.get("/api/v1/nodes")).get("items")) {
                boolean counts = node.at("/metadata/name").asText().matches("n[123]");
                up += counts && node.at("/status/state").asText().equals("UP") ? 1 : 0;
            }
        } while (up != wanted);
    }

    /// An agent that was frozen must stop what runs elsewhere by now.
    private static void awaitGone(CountingWork work, Run old) throws InterruptedException {
        long until = System.nanoTime() + FENCED_WITHIN_NANOS;
        while (work.jobs().alive(old)) {
            if (System.nanoTime() > until) {
                throw new IllegalStateException("expected the old attempt to be stopped: " + old);
            }
            Thread.sleep(LOOK_MILLIS);
        }
    }

    static Map<String, Object> row(
            String what, double[] seconds, double goalSeconds, long mostLost) {
        Distribution all = Distribution.of(seconds);
        double most = Arrays.stream(seconds).max().orElseThrow();
        List<Object> pairs = new ArrayList<>(List.of("what", what, "times", all.count()));
        pairs.addAll(List.of("p50Seconds", all.p50(), "p99Seconds", all.p99()));
        pairs.addAll(List.of("mostSeconds", most, "goalSeconds", goalSeconds));
        pairs.addAll(List.of("mostStepsLost", mostLost, "sum", Arrays.stream(seconds).sum()));
        return BenchResult.row(pairs.toArray());
    }
}
