package io.stoker.bench.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LeaderFaults;
import io.stoker.bench.rig.LeaderFaults.Kind;
import io.stoker.bench.rig.LiveAgent;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.bench.rig.LiveControllers;
import io.stoker.bench.rig.PretendMachines;
import io.stoker.bench.rig.SteadyLoad;
import io.stoker.bench.rig.WriteProbe;
import io.stoker.simulator.report.Distribution;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Three controllers under a steady stream of submissions, of which the leader is killed, frozen or
/// cut off again and again. Fails unless every acknowledged job is there exactly once, and the jobs
/// that run meanwhile never start again.
///
/// Submitted jobs are held, so the state only grows; `clusters` repeats it all on a new one.
public final class FailoverBenchmark implements Benchmark {

    private static final Duration BETWEEN_FAULTS = Duration.ofSeconds(1);
    private static final long PATIENCE_NANOS = 60_000_000_000L;

    @Override
    public String name() {
        return "failover";
    }

    @Override
    public String summary() {
        return "three controllers whose leader is killed, frozen or cut off under load";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("controllers", "3");
        for (Kind kind : Kind.values()) {
            defaults.put(kind.parameter(), kind == Kind.KILLED ? "100" : "0");
        }
        defaults.put("nodes", "2");
        defaults.put("clusters", "1");
        defaults.put("minutes", "0");
        defaults.put("perSecond", "500");
        defaults.put("connections", "96");
        defaults.put("running", "8");
        defaults.put("stoker", "./stoker");
        return defaults;
    }

    /// What was seen, over all clusters.
    private static final class Findings {
        private final Map<Kind, List<Double>> gaps = new EnumMap<>(Kind.class);
        private int acknowledged;
        private int lost;
        private int restarted;
        private int probes;
        private int late;
        private double longestGapSeconds;
        private double wallSeconds;
        private double cpuSeconds;

        List<Map<String, Object>> rows() {
            List<Map<String, Object>> rows = new ArrayList<>();
            gaps.forEach((kind, seconds) -> addRow(rows, kind.word(), seconds));
            rows.add(
                    BenchResult.row(
                            "acknowledged",
                            acknowledged,
                            "perSecond",
                            acknowledged / wallSeconds,
                            "lostOrDoubled",
                            lost,
                            "restarted",
                            restarted));
            // As if these faults were those of one day, the rest of which is calm.
            rows.add(
                    BenchResult.row(
                            "probes",
                            probes,
                            "late",
                            late,
                            "percentOfADay",
                            100.0 * late / WriteProbe.A_DAY,
                            "longestGapSeconds",
                            longestGapSeconds));
            return rows;
        }
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        for (String key : List.of("nodes", "clusters", "perSecond", "connections")) {
            if (parameters.whole(key) == 0) {
                throw new IllegalArgumentException(key + ": expected 1 or more, found 0");
            }
        }
        boolean network =
                Arrays.stream(Kind.values())
                        .anyMatch(one -> one.ofNetwork() && parameters.whole(one.parameter()) > 0);
        Findings found = new Findings();
        for (int cluster = 0; cluster < parameters.whole("clusters"); cluster++) {
            if (network) {
                try (PretendMachines machines =
                        PretendMachines.make(
                                parameters.whole("controllers") + parameters.whole("nodes"))) {
                    run(parameters, Optional.of(machines), found);
                }
            } else {
                run(parameters, Optional.empty(), found);
            }
        }
        return result(
                parameters,
                found.acknowledged / found.cpuSeconds,
                found.wallSeconds,
                found.cpuSeconds,
                found.rows());
    }

    private static void run(
            Parameters parameters, Optional<PretendMachines> machines, Findings found)
            throws IOException, InterruptedException {
        try (LiveControllers controllers =
                LiveControllers.start(
                        parameters.text("stoker"),
                        parameters.whole("controllers"),
                        machines,
                        parameters.whole(Kind.DISK_FULL.parameter()) > 0)) {
            try {
                withNodes(parameters, controllers, machines, found);
            } catch (IOException | RuntimeException failed) {
                throw new IOException(
                        "%s; the controllers' log is kept in %s"
                                .formatted(failed.getMessage(), controllers.keepLog()),
                        failed);
            }
        }
    }

    private static void withNodes(
            Parameters parameters,
            LiveControllers controllers,
            Optional<PretendMachines> machines,
            Findings found)
            throws IOException, InterruptedException {
        int running = parameters.whole("running");
        int count = parameters.whole("nodes");
        List<LiveAgent> nodes = new ArrayList<>();
        try {
            for (int number = 1; number <= count; number++) {
                nodes.add(controllers.node(number, Math.ceilDiv(running, count)));
            }
            List<Long> jobs = start(controllers, running);
            List<String> taken = underLoad(parameters, controllers, machines, found);
            controllers.awaitAll(controllers.count());
            found.acknowledged += taken.size();
            found.cpuSeconds += controllers.cpuSeconds();
            found.restarted += restarted(controllers, jobs);
            found.lost += lost(controllers, taken);
            if (found.lost + found.restarted > 0) {
                throw new IllegalStateException("expected 0 lost and 0 restarted: " + found.rows());
            }
        } finally {
            for (LiveAgent node : nodes) {
                node.close();
            }
        }
    }

    /// The kinds take turns, all over again until the time is over.
    ///
    /// @return names of the jobs that were acknowledged
    private static List<String> underLoad(
            Parameters parameters,
            LiveControllers controllers,
            Optional<PretendMachines> machines,
            Findings found)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        long until = began + TimeUnit.MINUTES.toNanos(parameters.whole("minutes"));
        List<Kind> turns = turns(parameters);
        var load =
                new SteadyLoad(
                        controllers,
                        parameters.whole("connections"),
                        parameters.whole("perSecond"));
        var probe = new WriteProbe(controllers);
        try (load;
                probe) {
            var faults = new LeaderFaults(controllers, probe, machines);
            for (int i = 0; i < turns.size() || System.nanoTime() < until; i++) {
                Thread.sleep(BETWEEN_FAULTS);
                load.awaitPace();
                if (!turns.isEmpty()) {
                    Kind kind = turns.get(i % turns.size());
                    found.gaps
                            .computeIfAbsent(kind, _ -> new ArrayList<>())
                            .add(faults.strike(kind));
                }
            }
            load.awaitPace();
            found.wallSeconds += (System.nanoTime() - began) / 1e9;
        }
        found.probes += probe.probes();
        found.late += probe.late();
        found.longestGapSeconds = Math.max(found.longestGapSeconds, probe.longestGapSeconds());
        return Stream.concat(load.taken().stream(), probe.taken().stream()).toList();
    }

    private static List<Kind> turns(Parameters parameters) {
        int all =
                Arrays.stream(Kind.values())
                        .mapToInt(kind -> parameters.whole(kind.parameter()))
                        .sum();
        List<Kind> turns = new ArrayList<>();
        for (int round = 0; turns.size() < all; round++) {
            for (Kind kind : Kind.values()) {
                if (round < parameters.whole(kind.parameter())) {
                    turns.add(kind);
                }
            }
        }
        return turns;
    }

    private static List<Long> start(LiveControllers controllers, int running)
            throws IOException, InterruptedException {
        List<Long> jobs = new ArrayList<>();
        try (HttpLink link = controllers.connect(0)) {
            for (int i = 0; i < running; i++) {
                String job =
                        "{\"name\":\"runs-%d\",\"gpus\":1,\"run\":\"sleep 86400\"}".formatted(i);
                jobs.add(
                        LiveCluster.json(link.post("/api/v1/jobs", job))
                                .at("/metadata/id")
                                .asLong());
            }
            for (long job : jobs) {
                long until = System.nanoTime() + PATIENCE_NANOS;
                while (!LiveCluster.json(link.get("/api/v1/jobs/" + job))
                        .at("/status/state")
                        .asText()
                        .equals("RUNNING")) {
                    if (System.nanoTime() > until) {
                        throw new IOException("job %d does not start".formatted(job));
                    }
                    Thread.sleep(20);
                }
            }
        }
        return jobs;
    }

    /// {@return acknowledged jobs that are missing, or there twice}
    private static int lost(LiveControllers controllers, List<String> taken) throws IOException {
        Map<String, Integer> found = new HashMap<>();
        try (HttpLink link = controllers.connect(0)) {
            String next = "";
            do {
                JsonNode page =
                        LiveCluster.json(
                                link.get(
                                        "/api/v1/jobs?consistent=true&limit=1000&sort=metadata.id&fields=metadata.name"
                                                + next));
                page.get("items")
                        .forEach(job ->
                                found.merge(job.at("/metadata/name").asText(), 1, Integer::sum));
                JsonNode token = page.at("/metadata/continue");
                next = token.isTextual() ? "&continue=" + token.asText() : "";
            } while (!next.isEmpty());
        }
        return (int) taken.stream().filter(name -> found.getOrDefault(name, 0) != 1).count();
    }

    private static int restarted(LiveControllers controllers, List<Long> jobs) throws IOException {
        int restarted = 0;
        try (HttpLink link = controllers.connect(0)) {
            for (long job : jobs) {
                JsonNode status =
                        LiveCluster.json(link.get("/api/v1/jobs/" + job + "?consistent=true"))
                                .get("status");
                boolean ranOn =
                        status.get("state").asText().equals("RUNNING")
                                && status.get("attempt").asInt() == 1;
                restarted += ranOn ? 0 : 1;
            }
        }
        return restarted;
    }

    private static void addRow(List<Map<String, Object>> rows, String fault, List<Double> gaps) {
        if (gaps.isEmpty()) {
            return;
        }
        double[] sorted = gaps.stream().mapToDouble(Double::doubleValue).sorted().toArray();

        rows.add(
                BenchResult.row(
                        "leader",
                        fault,
                        "times",
                        sorted.length,
                        "p50Seconds",
                        Distribution.of(sorted).p50(),
                        "p99Seconds",
                        Distribution.of(sorted).p99(),
                        "maxSeconds",
                        sorted[sorted.length - 1],
                        "sumSeconds",
                        Arrays.stream(sorted).sum()));
    }
}
