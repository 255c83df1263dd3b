package io.stoker.bench.kubernetes;

import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Stoker beside kube-scheduler, each on a new control plane. A parameter of 0 leaves its part out.
public final class KubernetesBenchmark implements Benchmark {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public String summary() {
        return "pods bound beside kube-scheduler, and gangs while the leader and the apiserver are killed";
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
                        "scripts",
                        "system/kubernetes",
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
        long start = System.nanoTime();
        List<Map<String, Object>> rows = new ArrayList<>();
        for (String scheduler :
                pods == 0 ? List.<String>of() : List.of("kube-scheduler", "stoker")) {
            try (var plane = new ControlPlane(scripts)) {
                plane.createNodes(parameters.whole("nodes"));
                plane.create(ControlPlane.PODS, pods, i -> ControlPlane.pod("p" + i, "", 1));
                Process process =
                        new ProcessBuilder(
                                        scheduler.equals("stoker")
                                                ? stoker(plane, stoker)
                                                : peer(plane))
                                .redirectErrorStream(true)
                                .redirectOutput(plane.folder.resolve("scheduler.log").toFile())
                                .start();
                try {
                    rows.add(measure(plane, scheduler, process, pods));
                } finally {
                    process.destroyForcibly().waitFor();
                }
            }
        }
        if (parameters.whole("gangs") > 0) {
            try (var plane = new ControlPlane(scripts)) {
                rows.add(
                        GangKills.run(
                                plane,
                                stoker,
                                parameters.whole("gangs"),
                                parameters.whole("kills")));
            }
        }
        double cpu = LiveCluster.ownCpuSeconds();
        return new BenchResult(
                name(),
                parameters.asMap(),
                pods / cpu,
                (System.nanoTime() - start) / 1e9,
                cpu,
                OptionalDouble.empty(),
                rows);
    }

    private static List<String> stoker(ControlPlane plane, String launcher) throws IOException {
        return List.of(
                launcher,
                "controller",
                "--insecure-loopback",
                "--kubeconfig",
                plane.kubeconfig(),
                "--data-dir",
                plane.folder.resolve("data").toString(),
                "--http",
                FreePorts.nextAddress(),
                "--raft",
                FreePorts.nextAddress(),
                "--agents",
                FreePorts.nextAddress());
    }

    /// Its default of 50 requests a second would be the limit.
    private static List<String> peer(ControlPlane plane) throws IOException {
        Path config =
                Files.writeString(
                        plane.folder.resolve("scheduler.yaml"),
                        """
                        apiVersion: kubescheduler.config.k8s.io/v1
                        kind: KubeSchedulerConfiguration
                        clientConnection: {kubeconfig: "%s", qps: 5000, burst: 5000}
                        leaderElection: {leaderElect: false}
                        profiles: [{schedulerName: stoker}]
                        """
                                .formatted(plane.kubeconfig()));
        return List.of(
                plane.tool("kube-scheduler"), "--config", config.toString(), "--secure-port", "0");
    }

    /// First the pods that were there at the start; then, warm, half as many as they are made.
    private static Map<String, Object> measure(
            ControlPlane plane, String scheduler, Process process, int pods)
            throws IOException, InterruptedException {
        long launched = System.nanoTime();
        await(plane, process, "!%3D", true);
        long first = System.nanoTime();
        await(plane, process, "%3D", false);
        long last = System.nanoTime();
        awaitEvents(plane);
        double cold = cpuMillis(process);
        plane.create(ControlPlane.PODS, pods / 2, i -> ControlPlane.pod("q" + i, "", 1));
        await(plane, process, "%3D", false);
        long events = awaitEvents(plane);
        return BenchResult.row(
                "scheduler",
                scheduler,
                "firstBindSeconds",
                (first - launched) / 1e9,
                "podsPerSecond",
                pods * 1e9 / (last - first),
                "coldCpuMillisPerPod",
                cold / pods,
                "warmCpuMillisPerPod",
                (cpuMillis(process) - cold) / (pods / 2),
                "events",
                events);
    }

    private static double cpuMillis(Process process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis();
    }

    private static void await(ControlPlane plane, Process process, String operator, boolean any)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (plane.get(ControlPlane.PODS + "?limit=1&fieldSelector=spec.nodeName" + operator)
                        .path("items")
                        .isEmpty()
                == any) {
            if (!process.isAlive() || System.nanoTime() - start > TIMEOUT_NANOS) {
                throw new IOException(
                        "pods are not bound: "
                                + Files.readString(plane.folder.resolve("scheduler.log")));
            }
            Thread.sleep(250);
        }
    }

    /// {@return how many events there are once no more come}
    private static long awaitEvents(ControlPlane plane) throws IOException, InterruptedException {
        long before;
        long count = -1;
        do {
            before = count;
            Thread.sleep(1_000);
            count =
                    1
                            + plane.get("/api/v1/namespaces/default/events?limit=1")
                                    .at("/metadata/remainingItemCount")
                                    .asLong();
        } while (count != before);
        return count;
    }
}
