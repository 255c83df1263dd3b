package io.stoker.bench.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LeaderFaults;
import io.stoker.bench.rig.LiveAgent;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.bench.rig.LiveControllers;
import io.stoker.bench.rig.WriteProbe;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Kills the leader of three controllers while jobs run, then compares the history with the state.
final class LedgerCheck {

    private static final int JOBS_PER_KILL = 16;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private LedgerCheck() {}

    /// @throws IllegalStateException when a sum differs
    static Map<String, Object> run(String stoker, int kills)
            throws IOException, InterruptedException {
        try (LiveControllers controllers =
                LiveControllers.start(stoker, 3, Optional.empty(), false)) {
            LiveAgent node = controllers.node(1, 8);
            try (node) {
                controllers.verb("price", "set", "*", "9000");
                try (WriteProbe probe = new WriteProbe(controllers)) {
                    LeaderFaults faults = new LeaderFaults(controllers, probe, Optional.empty());
                    for (int kill = 0; kill < kills; kill++) {
                        submit(controllers);
                        Thread.sleep(300 + 37L * kill % 400);
                        faults.strike(LeaderFaults.Kind.KILLED);
                    }
                }
                return compare(controllers, kills);
            }
        }
    }

    private static void submit(LiveControllers controllers) throws IOException {
        try (HttpLink link = controllers.connect(0)) {
            for (int i = 0; i < JOBS_PER_KILL; i++) {
                String job =
                        "{\"name\":\"paid\",\"user\":\"user%d\",\"gpus\":1,\"run\":\"sleep 0.%d\"}"
                                .formatted(i % 3, 1 + i % 7);
                LiveCluster.json(link.post("/api/v1/jobs", job));
            }
        }
    }

    private static Map<String, Object> compare(LiveControllers controllers, int kills)
            throws IOException, InterruptedException {
        try (HttpLink link = controllers.connect(controllers.leader().orElse(0))) {
            String paid = "/api/v1/jobs?limit=1000&fieldSelector=metadata.name=paid";
            long end = System.nanoTime() + TIMEOUT_NANOS;
            while (!LiveCluster.json(link.get(paid + "&state=active")).get("items").isEmpty()) {
                require(System.nanoTime() < end, "all jobs to end", "some that wait or run");
                Thread.sleep(100);
            }
            JsonNode jobs = LiveCluster.json(link.get(paid)).get("items");
            require(
                    jobs.size() == kills * JOBS_PER_KILL,
                    kills * JOBS_PER_KILL + " jobs",
                    jobs.size());
            double seconds = sum(jobs, "/status/gpuSeconds/held");
            // The price is 2.5 dollars for a GPU-second.

            for (String by : List.of("user", "queue", "day")) {
                JsonNode usage = LiveCluster.json(link.get("/api/v1/usage?by=" + by));
                double booked = 3_600 * sum(usage.get("items"), "/gpuHours");
                require(
                        Math.abs(booked - seconds) < 1e-6,
                        seconds + " GPU-seconds by " + by,
                        booked);
                double dollars = sum(usage.get("items"), "/costDollars");
                require(
                        Math.abs(dollars - 2.5 * seconds) < 0.005,
                        2.5 * seconds + " dollars by " + by,
                        dollars);
                require(usage.get("gaps").isEmpty(), "no gap", usage.get("gaps"));
            }
            return BenchResult.row(
                    "kills", kills, "jobs", jobs.size(), "gpuSecondsInStateAndHistory", seconds);
        }
    }

    private static double sum(JsonNode items, String pointer) {
        return items.valueStream().mapToDouble(item -> item.at(pointer).asDouble()).sum();
    }

    private static void require(boolean holds, String expected, Object found) {
        if (!holds) {
            throw new IllegalStateException("expected %s, found %s".formatted(expected, found));
        }
    }
}
