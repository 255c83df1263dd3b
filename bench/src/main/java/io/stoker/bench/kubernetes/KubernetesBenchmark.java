package io.stoker.bench.kubernetes;

import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.kubernetes.BindRates.Scheduler;
import io.stoker.bench.rig.LiveCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Stoker beside kube-scheduler, each on a new control plane. A parameter of 0 leaves its part out.
public final class KubernetesBenchmark implements Benchmark {
    /// How the gangs are bound.
    private enum Binding {
        DIRECT,
        EXTENDER
    }

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public String summary() {
        return "pods bound beside kube-scheduler, and gangs while the leader, the apiserver and kube-scheduler are killed";
    }

    @Override
    public SortedMap<String, String> defaults() {
        return new TreeMap<>(
                Map.of(
                        "nodes",
                        "1000",
                        "pods",
                        "5000",
                        "gangs",
                        "200",
                        "kills",
                        "6",
                        "schedulers",
                        "plain,direct,extender,tls",
                        "waiting",
                        "5000",
                        "gangSize",
                        "256",
                        "binding",
                        "extender",
                        "scripts",
                        "tests/system/kubernetes",
                        "stoker",
                        "./stoker"));
    }

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        Path scripts = Path.of(parameters.text("scripts")).toAbsolutePath();
        String stoker = parameters.text("stoker");
        int pods = parameters.whole("pods");
        if (pods + pods / 2 > parameters.whole("nodes") * ControlPlane.GPUS) {
            throw new IllegalArgumentException(
                    "pods: expected at most 5 for each node, found " + pods);
        }
        boolean extender = parameters.choice("binding", Binding.class) == Binding.EXTENDER;
        int gangSize = parameters.whole("gangSize", 0, 10_000);
        long start = System.nanoTime();
        List<Map<String, Object>> rows = new ArrayList<>();
        if (pods > 0) {
            rows.addAll(rates(parameters, scripts, pods));
        }
        if (gangSize > 0) {
            try (var plane = new ControlPlane(scripts)) {
                rows.add(
                        new BindRates(plane, extender ? Scheduler.TLS : Scheduler.DIRECT, stoker)
                                .gang(gangSize));
            }
        }
        if (parameters.whole("gangs") > 0) {
            try (var plane = new ControlPlane(scripts)) {
                rows.add(
                        GangKills.run(
                                plane,
                                stoker,
                                parameters.whole("gangs"),
                                parameters.whole("kills"),
                                extender));
            }
        }
        double cpu = LiveCluster.ownCpuSeconds();
        return result(parameters, pods / cpu, (System.nanoTime() - start) / 1e9, cpu, rows);
    }

    private static List<Map<String, Object>> rates(Parameters parameters, Path scripts, int pods)
            throws IOException, InterruptedException {
        int waiting = parameters.whole("waiting", 0, 100_000);
        Map<Scheduler, Map<String, Object>> rows = new EnumMap<>(Scheduler.class);
        for (Scheduler scheduler : parameters.choices("schedulers", Scheduler.class)) {
            try (var plane = new ControlPlane(scripts)) {
                rows.put(
                        scheduler,
                        new BindRates(plane, scheduler, parameters.text("stoker"))
                                .singlePods(parameters.whole("nodes"), pods, waiting));
            }
        }
        Map<String, Object> plain = rows.getOrDefault(Scheduler.PLAIN, Map.of());
        rows.forEach((scheduler, row) -> {
            if (scheduler.extended()) {
                addRatio(row, "fromLaunch", plain.get("fromLaunchPodsPerSecond"));
                addRatio(row, "warm", plain.get("warmPodsPerSecond"));
                // kube-scheduler alone has no queues, so no pods wait beside its own.
                addRatio(row, "waiting", plain.get("warmPodsPerSecond"));
            }
        });
        return List.copyOf(rows.values());
    }

    private static void addRatio(Map<String, Object> row, String phase, @Nullable Object plain) {
        if (row.get(phase + "PodsPerSecond") instanceof Double own
                && plain instanceof Double other) {
            row.put(phase + "Ratio", own / other);
        }
    }
}
