package io.stoker.bench.realistic;

import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.simulator.edge.experiment.Experiment;
import io.stoker.simulator.edge.experiment.Progress;
import io.stoker.simulator.edge.experiment.ProgressListener;
import io.stoker.simulator.edge.experiment.Result;
import io.stoker.simulator.edge.experiment.Simulation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Simulates an [OverloadedTrace] under each [PolicySet], and compares the CPU time of the whole
/// run with that of `order=priority`, and with that of a run with a tenth of the nodes and jobs.
/// Then it compares a run with each [Feature] to one without any.
public final class RealisticBenchmark implements Benchmark {
    private static final int FEATURE_JOBS_PER_NODE = 10;

    /// One simulation.
    ///
    /// @param cutOff whether the time limit ended it
    private record Run(double cpuSeconds, double wallSeconds, long completed, boolean cutOff) {}

    @Override
    public String name() {
        return "realistic";
    }

    @Override
    public String summary() {
        return "CPU time of policies on a simulated, overloaded queue of unlike jobs";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("nodes", "1250");
        defaults.put("jobs", "100000");
        defaults.put("growth", "10");
        defaults.put("seed", "1");
        defaults.put("policies", "priority,easy,multifactor,conservative");
        defaults.put("mixes", "gpus,host,topology,tenants");
        defaults.put("features", "maintenance,reservations,selectors,power,tree,services,all");
        defaults.put("limitSeconds", "120");
        return defaults;
    }

    @Override
    public BenchResult run(Parameters parameters) {
        int nodes =
                parameters.whole(
                        "nodes", OverloadedTrace.NODES_PER_RACK, OverloadedTrace.MAX_NODES);
        int jobs = parameters.whole("jobs", 1, OverloadedTrace.MAX_JOBS);
        int growth = parameters.whole("growth", 1, 1_000);
        requireSmallerRun(nodes, jobs, growth);
        int seed = parameters.whole("seed");
        int limitSeconds = parameters.whole("limitSeconds", 1, 86_400);
        // The baseline always runs, and first.
        Set<PolicySet> policies = EnumSet.of(PolicySet.PRIORITY);
        policies.addAll(parameters.choices("policies", PolicySet.class));
        Set<Feature> features = EnumSet.of(Feature.NONE);
        features.addAll(parameters.choices("features", Feature.class));
        List<Map<String, Object>> rows = new ArrayList<>();
        List<Run> runs = new ArrayList<>();
        for (Mix mix : parameters.choices("mixes", Mix.class)) {
            var large = new OverloadedTrace(nodes, jobs, seed, mix);
            var small = new OverloadedTrace(nodes / growth, jobs / growth, seed, mix);
            int baseline = runs.size();
            if (runs.isEmpty()) {
                // A baseline that paid for the compiler would flatter every ratio to it.
                simulate(large, PolicySet.PRIORITY, limitSeconds);
            }
            for (PolicySet policy : policies) {
                Optional<Run> smaller = Optional.empty();
                if (growth > 1) {
                    // The first run pays for the compiler, which would flatter the growth.
                    simulate(small, policy, limitSeconds);
                    smaller = Optional.of(simulate(small, policy, limitSeconds));
                }
                Run run = simulate(large, policy, limitSeconds);
                runs.add(run);
                Map<String, Object> row =
                        BenchResult.row(
                                "mix",
                                Parameters.word(mix),
                                "policy",
                                Parameters.word(policy),
                                "cpuSeconds",
                                run.cpuSeconds());
                ratio(run, runs.get(baseline)).ifPresent(ratio -> row.put("toPriority", ratio));
                smaller.ifPresent(other -> {
                    row.put("smallCpuSeconds", other.cpuSeconds());
                    ratio(run, other).ifPresent(ratio -> row.put("growth", ratio));
                    noteCutOff(row, "smallCutOff", other, small.count());
                });
                noteCutOff(row, "cutOff", run, jobs);
                rows.add(row);
            }
        }
        if (features.size() > 1) {
            int few = Math.min(jobs, FEATURE_JOBS_PER_NODE * nodes);
            rows.addAll(compare(features, nodes, few, seed, limitSeconds));
        }
        return result(parameters, runs, rows);
    }

    private static List<Map<String, Object>> compare(
            Set<Feature> features, int nodes, int jobs, int seed, int limitSeconds) {
        // The first run pays for the compiler.
        simulate(Feature.NONE.experiment(nodes, jobs, seed), "none", jobs, limitSeconds);
        List<Map<String, Object>> rows = new ArrayList<>();
        List<Run> runs = new ArrayList<>();
        for (Feature feature : features) {
            String name = Parameters.word(feature);
            Run run = simulate(feature.experiment(nodes, jobs, seed), name, jobs, limitSeconds);
            runs.add(run);
            Map<String, Object> row =
                    BenchResult.row("feature", name, "cpuSeconds", run.cpuSeconds());
            ratio(run, runs.getFirst()).ifPresent(ratio -> row.put("toNone", ratio));
            noteCutOff(row, "cutOff", run, jobs);
            rows.add(row);
        }
        return rows;
    }

    private BenchResult result(
            Parameters parameters, List<Run> runs, List<Map<String, Object>> rows) {
        double cpu = runs.stream().mapToDouble(Run::cpuSeconds).sum();
        return result(
                parameters,
                runs.stream().mapToLong(Run::completed).sum() / cpu,
                runs.stream().mapToDouble(Run::wallSeconds).sum(),
                cpu,
                rows);
    }

    private static void requireSmallerRun(int nodes, int jobs, int growth) {
        if (nodes / growth < OverloadedTrace.NODES_PER_RACK || jobs < growth) {
            throw new IllegalArgumentException(
                    "growth: expected at most %d, so that the smaller run has %d nodes and a job, found %d; 1 leaves that run out"
                            .formatted(
                                    Math.min(jobs, nodes / OverloadedTrace.NODES_PER_RACK),
                                    OverloadedTrace.NODES_PER_RACK,
                                    growth));
        }
    }

    /// Runs that were cut off did unequal work, and have no ratio.
    private static OptionalDouble ratio(Run run, Run other) {
        return run.cutOff() || other.cutOff() || other.cpuSeconds() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(run.cpuSeconds() / other.cpuSeconds());
    }

    private static void noteCutOff(Map<String, Object> row, String column, Run run, int jobs) {
        if (run.cutOff()) {
            row.put(column, "after %d of %d jobs".formatted(run.completed(), jobs));
        }
    }

    private static Run simulate(OverloadedTrace trace, PolicySet policy, int limitSeconds) {
        return simulate(
                trace.experiment(policy.spec()),
                Parameters.word(policy),
                trace.count(),
                limitSeconds);
    }

    private static Run simulate(Experiment experiment, String name, int jobs, int limitSeconds) {
        // No run pays for the garbage of the one before.
        System.gc();
        double cpuBefore = LiveCluster.ownCpuSeconds();
        Result result =
                Simulation.measure(
                        experiment,
                        new TimeLimit(System.nanoTime() + limitSeconds * 1_000_000_000L));
        double cpu = LiveCluster.ownCpuSeconds() - cpuBefore;
        long completed = result.measures().jobsCompleted();
        if (!result.interrupted() && completed != jobs) {
            throw new IllegalStateException(
                    "%s completed %d of %d jobs".formatted(name, completed, jobs));
        }
        return new Run(cpu, result.wallSeconds(), completed, result.interrupted());
    }

    private record TimeLimit(long endNanos) implements ProgressListener {
        @Override
        public void progressed(Progress progress) {}

        @Override
        public boolean endsNow() {
            return System.nanoTime() - endNanos > 0;
        }
    }
}
