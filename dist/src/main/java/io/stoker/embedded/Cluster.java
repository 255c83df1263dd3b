package io.stoker.embedded;

import io.stoker.client.RecordJson;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// A cluster inside this process: this machine, or a simulated fleet in virtual time.
///
/// ```
/// try (Cluster cluster = Cluster.open(Path.of("cluster.yaml"))) {
///     cluster.startMonitoring();
///     cluster.enableFaultTolerance();
///     long job = cluster.submit(Map.of("model", "llama-70b", "dataset", "c4", "gpus", 1024));
///     System.out.println(cluster.monitor(job));
/// }
/// ```
///
/// For one thread at a time. Bad input throws an [IllegalArgumentException] that names the field.
public final class Cluster implements AutoCloseable {
    private final Backend backend;
    private final Catalog catalog;

    private Cluster(Backend backend, Catalog catalog) {
        this.backend = backend;
        this.catalog = catalog;
    }

    /// Starts the cluster that a file describes.
    ///
    /// @param yaml with the key `cluster`, an experiment file, which needs no workload; otherwise a
    ///   settings file for this machine, which may be empty
    public static Cluster open(Path yaml) throws IOException {
        Catalog catalog = new Catalog(Objects.requireNonNull(yaml.toAbsolutePath().getParent()));
        boolean simulated = Catalog.read(yaml).fields().containsKey("cluster");
        return new Cluster(
                simulated ? new SimulatedBackend(yaml, catalog) : LocalBackend.start(yaml),
                catalog);
    }

    /// Watches the health of GPUs and nodes, and prints what happens to submitted jobs.
    public void startMonitoring() {
        startMonitoring(System.out::println);
    }

    /// The same with a listener, which is called on the thread that waits in [#monitor] or
    /// [#advance].
    public void startMonitoring(Consumer<String> listener) {
        backend.startMonitoring(listener);
    }

    /// Acts on failure risk, recovers at the least expected cost, and lets jobs that are submitted
    /// from now on resume from checkpoints unless they say otherwise.
    public void enableFaultTolerance() {
        backend.enableFaultTolerance();
    }

    /// Submits a job: the keys of a job file, and optionally `model` and `dataset`. Without
    /// `workers`, `gpus` beyond one node are spread over whole nodes.
    ///
    /// @return its id
    public long submit(Map<String, ?> job) {
        return submit(RecordJson.write(job));
    }

    /// The same from YAML or JSON.
    public long submit(String job) {
        return submit(Catalog.yaml("job", job));
    }

    /// The same from a file.
    public long submit(Path job) throws IOException {
        return submit(Catalog.read(job));
    }

    private long submit(Json job) {
        Map<String, Json> keys = new LinkedHashMap<>(job.fields());
        String dataset = Objects.requireNonNullElse(keys.remove("dataset"), Json.of("")).text();
        Optional<Training> training =
                Optional.ofNullable(keys.remove("model"))
                        .map(model -> catalog.training(model.text(), dataset));
        if (training.isEmpty() && !dataset.isEmpty()) {
            throw new IllegalArgumentException("dataset: expected a model beside it, found none");
        }
        training.ifPresent(known -> describe(known, keys));
        spreadOverNodes(keys);
        return backend.submit(keys, training);
    }

    private static void describe(Training training, Map<String, Json> keys) {
        boolean ownProgram = keys.containsKey("run") || keys.containsKey("workload");
        training.job()
                .forEach((key, value) -> {
                    if (!ownProgram || !key.equals("run") && !key.equals("workload")) {
                        keys.putIfAbsent(key, value);
                    }
                });
        keys.putIfAbsent("name", Json.of(training.model()));
        keys.putIfAbsent("kind", Json.of("training"));
        Map<String, Json> variables =
                new LinkedHashMap<>(keys.getOrDefault("env", Json.NULL).fields());
        variables.putIfAbsent("MODEL", Json.of(training.model()));
        variables.putIfAbsent("DATASET", Json.of(training.dataset()));
        keys.put("env", new Json.Obj(variables));
    }

    private void spreadOverNodes(Map<String, Json> keys) {
        int each = backend.gpusPerNode();
        if (keys.get("gpus") instanceof Json.Num gpus
                && gpus.number() > each
                && each > 0
                && !keys.containsKey("workers")
                && !keys.containsKey("nodes")) {
            if (gpus.number() % each != 0) {
                throw new IllegalArgumentException(
                        "gpus: expected a multiple of a node's %d, or `workers` beside it, found %s"
                                .formatted(each, gpus.literal()));
            }
            keys.put("workers", Json.of(gpus.whole() / each));
            keys.put("gpus", Json.of(each));
        }
    }

    /// {@return the job as it is now}
    public JobReport status(long jobId) {
        return backend.status(jobId);
    }

    /// Waits for a job's end. A simulation also returns at its `horizon`, or after a virtual year.
    public JobReport monitor(long jobId) throws InterruptedException {
        return backend.monitor(jobId);
    }

    public void cancel(long jobId) {
        backend.cancel(jobId);
    }

    /// Lets time pass: virtual time on a simulated fleet, real time on this machine.
    public void advance(Duration time) throws InterruptedException {
        backend.advance(time);
    }

    /// Cuts the power of one simulated node of a running job.
    ///
    /// @param repair how long the node stays down
    /// @throws IllegalStateException on this machine, and when the job does not run
    public void failNodeOf(long jobId, Duration repair) {
        backend.failNodeOf(jobId, repair);
    }

    /// Stops the cluster. Without a `dataDir` in its file, its jobs are cancelled and its data
    /// deleted.
    @Override
    public void close() {
        backend.close();
    }
}
