package io.stoker.bench.throughput;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.simulator.report.Distribution;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a controller pays for hearing its nodes, and how soon it sees that many of them fell
/// silent.
public final class FleetBenchmark implements Benchmark {

    private static final long PATIENCE_MILLIS = 30_000;

    @Override
    public String name() {
        return "fleet";
    }

    @Override
    public String summary() {
        return "CPU time for heartbeats with telemetry of many nodes, and how soon silence is seen";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("nodes", "12500");
        defaults.put("gpus", "8");
        defaults.put("aggregators", "1");
        defaults.put("heartbeatMillis", "1000");
        defaults.put("telemetryEvery", "0");
        defaults.put("warmUp", "10");
        defaults.put("rounds", "20");
        defaults.put("silent", "1250");
        defaults.put("perConnection", "250");
        defaults.put("stoker", "./stoker");
        return defaults;
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        int nodes = parameters.whole("nodes");
        int rounds = parameters.whole("rounds");
        int warmUp = parameters.whole("warmUp");
        long period = parameters.whole("heartbeatMillis");
        int every = parameters.whole("telemetryEvery", 0, 1_000);
        try (LiveCluster cluster = LiveCluster.start(parameters.text("stoker"), 1);
                ManyAgents agents =
                        new ManyAgents(
                                cluster.agents(),
                                nodes,
                                parameters.whole("gpus"),
                                parameters.whole("perConnection"),
                                Math.max(60_000, 10 * period),
                                parameters.whole("aggregators") > 0)) {
            for (int round = 0; round < warmUp; round++) {
                agents.speak(0, period, every > 0 && round % every == 0);
            }
            double cpuBefore = cluster.cpuSeconds();
            double ownCpu = LiveCluster.ownCpuSeconds();
            long answered = agents.answers();
            long start = System.nanoTime();
            for (int round = 0; round < rounds; round++) {
                agents.speak(0, period, every > 0 && round % every == 0);
            }
            double wall = (System.nanoTime() - start) / 1e9;
            double cpu = cluster.cpuSeconds() - cpuBefore;
            answered = agents.answers() - answered;
            List<Map<String, Object>> rows = new ArrayList<>();
            rows.add(
                    BenchResult.row(
                            "nodes",
                            nodes,
                            "heartbeatsPerSecond",
                            answered / wall,
                            "microsecondsEach",
                            1e6 * cpu / answered,
                            "cores",
                            cpu / wall,
                            "coresAtFullRate",
                            cpu / answered * nodes * 1_000 / period,
                            "generatorCores",
                            (LiveCluster.ownCpuSeconds() - ownCpu) / wall,
                            "liveHeapMib",
                            cluster.liveHeapMib()));
            int silent = Math.min(parameters.whole("silent"), nodes);
            if (silent > 0) {
                rows.add(silence(cluster, agents, silent, period, every));
            }
            return result(parameters, answered / cpu, wall, cpu, rows);
        }
    }

    /// Some nodes say nothing more, as if they were frozen: their connections stay open.
    private static Map<String, Object> silence(
            LiveCluster cluster, ManyAgents agents, int silent, long period, int every)
            throws IOException {
        double[] seconds = new double[silent];
        int seen = 0;
        long after = 0;
        long until = System.currentTimeMillis() + PATIENCE_MILLIS;
        for (int round = 0; seen < silent && System.currentTimeMillis() < until; round++) {
            agents.speak(silent, period, every > 0 && round % every == 0);
            JsonNode page;
            do {
                try (HttpLink link = cluster.connect()) {
                    page =
                            LiveCluster.json(
                                    link.get(
                                            "/api/v1/events?limit=1000&type=NodeSuspected&after="
                                                    + after));
                }
                for (JsonNode event : page.get("items")) {
                    int node = number(event);
                    if (node >= 0 && node < silent && seconds[node] == 0) {
                        long at = Instant.parse(event.at("/time").asText()).toEpochMilli();
                        // While all of them registered, some were suspected and cleared again.
                        if (at > agents.lastSentAt(node)) {
                            seconds[node] = (at - agents.lastSentAt(node)) / 1e3;
                            seen++;
                        }
                    }
                }
                after = page.at("/metadata/lastSequence").asLong();
            } while (page.at("/metadata/remainingItemCount").asInt() > 0);
        }
        double[] sorted = Arrays.stream(seconds).filter(one -> one > 0).sorted().toArray();
        double[] found = sorted.length == 0 ? new double[] {Double.NaN} : sorted;
        return BenchResult.row(
                "silent",
                silent,
                "seen",
                seen,
                "medianSeconds",
                Distribution.of(found).p50(),
                "p99Seconds",
                Distribution.of(found).p99(),
                "mostSeconds",
                found[found.length - 1]);
    }

    /// {@return the number in the name `fleet-00012`, -1 for another node}
    private static int number(JsonNode event) {
        String text = event.toString();
        int at = text.indexOf("fleet-");
        return at < 0 ? -1 : Integer.parseInt(text.substring(at + 6, at + 11));
    }
}
