package io.stoker.bench.throughput;

import io.grpc.ManagedChannel;
import io.stoker.agent.Agent;
import io.stoker.agent.AgentConfig;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.harness.Sizes;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// What it costs to start a worker: many processes of `true` through the agent, and through plain
/// loops that start one after the other and keep nothing, in turns.
public final class LaunchBenchmark implements Benchmark {

    @Override
    public String name() {
        return "launch";
    }

    @Override
    public String summary() {
        return "processes of `true` through the agent against plain loops";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("processes", "1000");
        defaults.put("rounds", "3");
        return defaults;
    }

    /// Starts that many processes and waits for their ends.
    private interface Launcher {
        void launch(int round) throws IOException, InterruptedException;
    }

    private record Way(String name, Launcher launcher, List<Double> seconds) {}

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        int processes = parameters.whole("processes");
        int rounds = parameters.whole("rounds");
        if (processes < 1 || rounds < 1) {
            throw new IllegalArgumentException(
                    "processes, rounds: expected 1 or more, found %d and %d"
                            .formatted(processes, rounds));
        }
        Path folder = Files.createTempDirectory("stoker-bench-launch-");
        JobSpec spec = JobSpec.named("true").withWorkload(new Workload.Exec(List.of("true")));
        OrderingController controller = new OrderingController();
        ManagedChannel channel = controller.channel();
        try (controller;
                Agent _ = Agent.start(AgentConfig.of("bench", folder), channel)) {
            List<Way> ways =
                    List.of(
                            new Way(
                                    "agent",
                                    round ->
                                            controller.run(
                                                    spec, 1 + (long) round * processes, processes),
                                    new ArrayList<>()),
                            new Way("loop in Java", _ -> javaLoop(processes), new ArrayList<>()),
                            new Way("loop in sh", _ -> shellLoop(processes), new ArrayList<>()));
            double agentCpuSeconds = 0;
            // The first round warms up.
            for (int round = 0; round <= rounds; round++) {
                for (Way way : ways) {
                    double cpu = LiveCluster.ownCpuSeconds();
                    long start = System.nanoTime();
                    way.launcher().launch(round);
                    if (round > 0) {
                        way.seconds().add((System.nanoTime() - start) / 1e9);
                        agentCpuSeconds +=
                                way == ways.getFirst() ? LiveCluster.ownCpuSeconds() - cpu : 0;
                    }
                }
            }
            return result(parameters, (long) processes * rounds / agentCpuSeconds, ways);
        } finally {
            channel.shutdownNow();
            LiveCluster.delete(folder);
        }
    }

    private static void javaLoop(int processes) throws IOException, InterruptedException {
        for (int i = 0; i < processes; i++) {
            new ProcessBuilder("true").start().waitFor();
        }
    }

    /// Not the shell's own `true`, which starts nothing.
    private static void shellLoop(int processes) throws IOException, InterruptedException {
        String loop = "i=0; while [ $i -lt \"$1\" ]; do env true; i=$((i + 1)); done";
        String most = Integer.toString(processes);
        new ProcessBuilder("sh", "-c", loop, "loop", most).start().waitFor();
    }

    /// @param perCpuSecond processes that the agent started in a second of its own CPU time
    private BenchResult result(Parameters parameters, double perCpuSecond, List<Way> ways) {
        int processes = parameters.whole("processes");
        int rounds = parameters.whole("rounds");
        double agent = Sizes.median(ways.getFirst().seconds());
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Way way : ways) {
            double seconds = Sizes.median(way.seconds());
            rows.add(
                    BenchResult.row(
                            "through",
                            way.name(),
                            "perSecond",
                            processes / seconds,
                            "agentToThis",
                            seconds / agent));
        }
        return result(
                parameters,
                perCpuSecond,
                ways.getFirst().seconds().stream().mapToDouble(d -> d).sum(),
                (long) processes * rounds / perCpuSecond,
                rows);
    }
}
