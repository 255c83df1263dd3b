package io.stoker.bench.kubernetes;

import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.rig.HttpLink;
import io.stoker.protocol.net.FreePorts;
import io.stoker.trust.Authority;
import io.stoker.trust.SchedulerKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// How fast one scheduler binds pods on a new control plane.
final class BindRates {
    private static final long TIMEOUT_SECONDS = 600;

    enum Scheduler {
        /// kube-scheduler alone.
        PLAIN("kube-scheduler"),
        DIRECT("stoker"),
        EXTENDER("extender"),
        /// The extender with a client certificate, as in the chart.
        TLS("extender-tls");

        private final String label;

        Scheduler(String label) {
            this.label = label;
        }

        boolean extended() {
            return this == EXTENDER || this == TLS;
        }
    }

    private record Binds(long firstNanos, long lastNanos) {}

    private final ControlPlane plane;
    private final Scheduler scheduler;
    private final String stoker;
    private final Path data;
    private final URI url;
    private final List<Process> processes = new ArrayList<>();

    BindRates(ControlPlane plane, Scheduler scheduler, String stoker) throws IOException {
        this.plane = plane;
        this.scheduler = scheduler;
        this.stoker = stoker;
        this.data = plane.folder.resolve("data");
        this.url =
                URI.create(
                        (scheduler == Scheduler.TLS ? "https://" : "http://")
                                + FreePorts.nextAddress());
    }

    /// First the pods that were there at the start; then, warm, half as many as they are made; then
    /// those again beside pods that wait at a queue's limit.
    Map<String, Object> singlePods(int nodes, int pods, int waiting)
            throws IOException, InterruptedException {
        plane.createNodes(nodes);
        create("p", pods, "");
        CompletableFuture<Binds> watch = watch("p", pods);
        long launched = launch();
        Binds binds = await(watch);
        awaitEvents();
        double cold = cpuMillis();
        int half = Math.max(1, pods / 2);
        double warmSeconds = secondsToBind("q", half, "");
        long events = awaitEvents();
        Map<String, Object> row =
                BenchResult.row(
                        "scheduler",
                        scheduler.label,
                        "firstBindSeconds",
                        (binds.firstNanos() - launched) / 1e9,
                        "podsPerSecond",
                        pods * 1e9 / (binds.lastNanos() - binds.firstNanos()),
                        "coldCpuMillisPerPod",
                        cold / pods,
                        "warmCpuMillisPerPod",
                        (cpuMillis() - cold) / half,
                        "events",
                        events,
                        "fromLaunchPodsPerSecond",
                        pods * 1e9 / (binds.lastNanos() - launched),
                        "warmPodsPerSecond",
                        half / warmSeconds);
        if (scheduler.extended() && waiting > 0) {
            plane.sendAll(
                    "DELETE",
                    half,
                    i -> ControlPlane.PODS + "/q" + i,
                    _ -> "{'gracePeriodSeconds': 0}");
            fillLimitedQueue(waiting);
            row.put("waitingPodsPerSecond", half / secondsToBind("r", half, ""));
            int bound = plane.get(boundPods("w")).path("items").size();
            if (bound != 1) {
                throw new IllegalStateException(
                        "expected 1 bound pod in a queue of 1 GPU, found " + bound);
            }
        }
        return row;
    }

    /// One gang that needs nearly all GPUs.
    Map<String, Object> gang(int size) throws IOException, InterruptedException {
        plane.createNodes(size / ControlPlane.GPUS + 1);
        launch();
        secondsToBind("first", 1, "");
        return BenchResult.row(
                "scheduler",
                scheduler.label,
                "gangSize",
                size,
                "gangBindSeconds",
                secondsToBind("g", size, ", " + ControlPlane.gangLabels("g", size)));
    }

    /// {@return when the last process started} An extender's port is open by then, but like
    /// kube-scheduler it has yet to read the cluster.
    private long launch() throws IOException, InterruptedException {
        if (scheduler == Scheduler.PLAIN) {
            // Its default of 50 requests a second would be the limit.
            processes.add(
                    plane.startScheduler(
                            """
                            apiVersion: kubescheduler.config.k8s.io/v1
                            kind: KubeSchedulerConfiguration
                            clientConnection: {kubeconfig: "%s", qps: 5000, burst: 5000}
                            profiles: [{schedulerName: stoker}]
                            """
                                    .formatted(plane.kubeconfig())));
            return System.nanoTime();
        }
        processes.add(
                plane.startLogged(
                        "stoker.log",
                        List.of(
                                stoker,
                                "controller",
                                "--insecure-loopback",
                                "--kubeconfig=" + plane.kubeconfig(),
                                "--kube-binding=" + (scheduler.extended() ? "extender" : "direct"),
                                "--tls=" + (scheduler == Scheduler.TLS ? "on" : "off"),
                                "--data-dir=" + data,
                                "--http=" + url.getAuthority(),
                                "--raft=" + FreePorts.nextAddress(),
                                "--agents=" + FreePorts.nextAddress())));
        if (scheduler.extended()) {
            until(this::listens);
            processes.add(plane.startScheduler(extenderConfig()));
        }
        return System.nanoTime();
    }

    private String extenderConfig() throws IOException {
        String config = plane.extenderConfig(url.toString());
        if (scheduler != Scheduler.TLS) {
            return config;
        }
        Path key =
                Files.writeString(
                        data.resolve("scheduler.pem"),
                        SchedulerKey.issue(
                                Authority.open(data.resolve("ca"), InstantSource.system())));
        return config.replace(
                "- urlPrefix",
                "- tlsConfig: {caFile: %s, certFile: %s, keyFile: %s}%n    urlPrefix"
                        .formatted(data.resolve("ca/ca.pem"), key, key));
    }

    private boolean listens() {
        try (var _ = new HttpLink(url.getPort())) {
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private void fillLimitedQueue(int waiting) throws IOException, InterruptedException {
        var command =
                new ProcessBuilder(
                        stoker, "queue", "create", "limited", "--max-gpus=1", "--server=" + url);
        if (scheduler == Scheduler.TLS) {
            command.environment().put("STOKER_CA", data.resolve("ca/ca.pem").toString());
        }
        ControlPlane.output(command);
        create("w", waiting + 1, ", 'stoker.io/queue': 'limited'");
        // Each has been refused once before the clock starts.
        for (int i = waiting; i >= 0; i -= 100) {
            String pod = ControlPlane.PODS + "/w" + i;
            until(() -> plane.get(pod).path("status").has("conditions"));
        }
    }

    private void create(String batch, int count, String moreLabels) throws IOException {
        String labels = "'batch': '%s'%s".formatted(batch, moreLabels);
        plane.create(ControlPlane.PODS, count, i -> ControlPlane.pod(batch + i, labels, 1));
    }

    /// {@return the time from making the first pod to binding the last}
    private double secondsToBind(String batch, int count, String moreLabels)
            throws IOException, InterruptedException {
        CompletableFuture<Binds> watch = watch(batch, count);
        long start = System.nanoTime();
        create(batch, count, moreLabels);
        return (await(watch).lastNanos() - start) / 1e9;
    }

    private static String boundPods(String batch) {
        return ControlPlane.PODS
                + "?resourceVersion=0&fieldSelector=spec.nodeName!%3D&labelSelector=batch%3D"
                + batch;
    }

    /// Repeated lists would cost the apiserver more than the binds do.
    private CompletableFuture<Binds> watch(String batch, int count) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return countBinds(batch, count);
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                },
                Thread.ofPlatform().daemon()::start);
    }

    private Binds countBinds(String batch, int count) throws IOException {
        long first = Long.MAX_VALUE;
        // The apiserver ends a watch that lags; the next one begins with all bound pods.
        while (true) {
            Process kubectl =
                    new ProcessBuilder(
                                    plane.tool("kubectl"),
                                    "--kubeconfig=" + plane.kubeconfig(),
                                    "get",
                                    "--raw=" + boundPods(batch) + "&watch=1")
                            .start();
            try (BufferedReader lines = kubectl.inputReader()) {
                int bound = 0;
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    first = Math.min(first, System.nanoTime());
                    if (line.startsWith("{\"type\":\"ADDED\"") && ++bound == count) {
                        return new Binds(first, System.nanoTime());
                    }
                }
                if (kubectl.onExit().join().exitValue() != 0) {
                    throw new IOException("kubectl: " + kubectl.errorReader().readLine());
                }
            } finally {
                kubectl.destroyForcibly();
            }
        }
    }

    private Binds await(CompletableFuture<Binds> watch) throws IOException, InterruptedException {
        until(watch::isDone);
        return watch.join();
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private void until(Condition condition) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.holds()) {
            if (!processes.stream().allMatch(Process::isAlive) || System.nanoTime() > end) {
                throw new IOException(
                        "pods are not bound: "
                                + plane.tail("stoker.log")
                                + plane.tail("scheduler.log"));
            }
            Thread.sleep(100);
        }
    }

    /// Of Stoker and kube-scheduler together.
    private double cpuMillis() {
        return processes.stream()
                .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toMillis())
                .sum();
    }

    /// {@return how many events there are once no more come}
    private long awaitEvents() throws IOException, InterruptedException {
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
