package io.stoker.embedded;

import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.job.Job;
import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.wire.ClientException;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.dist.assembly.DataDirectory;
import io.stoker.model.JobState;
import io.stoker.model.edge.FileTree;
import io.stoker.model.edge.NativeLibraries;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A controller and this machine's agent, called through the HTTP API.
final class LocalBackend implements Backend {
    private static final String ORIGIN = "library";
    private static final long POLL_MILLIS = 200;
    private static final long STOP_MILLIS = 10_000;
    private static final List<String> REPORTED =
            List.of("JobStarted", "AttemptEnded", "JobFinished", "FaultOpened", "FaultClosed");

    private final ClusterProcess process;
    private final Optional<Path> temporary;
    private final HttpClient http = HttpClient.newHttpClient();
    private final StokerClient client;
    private final List<Long> submitted = new ArrayList<>();
    private Optional<Consumer<String>> listener = Optional.empty();
    private long lastEvent;
    private boolean faultTolerant;

    private LocalBackend(ClusterProcess process, Optional<Path> temporary) throws IOException {
        this.process = process;
        this.temporary = temporary;
        Optional<String> token =
                process.token().isPresent()
                        ? SecretFile.read(process.token().get())
                        : Optional.empty();
        this.client = StokerClient.of(URI.create(process.url()), token, http);
    }

    static LocalBackend start(Path file) throws IOException {

        Optional<Path> temporary = Optional.empty();
        try {
            Session session =
                    new Session(
                            InputStream.nullInputStream(),
                            System.out,
                            System.err,
                            Terminal.NONE,
                            System.getenv(),
                            Map.of(),
                            Path.of("").toAbsolutePath());
            Settings settings = SettingsLoader.ofFile(file, session);
            for (Setting port : List.of(Setting.HTTP, Setting.RAFT, Setting.AGENTS)) {
                settings =
                        settings.builtIn(port)
                                ? settings.with(port, "127.0.0.1:0", ORIGIN)
                                : settings;
            }
            if (!Catalog.read(file).fields().containsKey("dataDir")) {
                temporary = Optional.of(DataDirectory.temporary("stoker-"));
                settings = settings.with(Setting.DATA_DIR, temporary.get().toString(), ORIGIN);
            }
            NativeLibraries.prepare(settings.dataDirectory());
            return new LocalBackend(
                    ClusterProcess.start(
                            new ClusterPlan(
                                    settings, settings.dataDirectory(), true, Optional.empty())),
                    temporary);
        } catch (CliFailure refused) {
            temporary.ifPresent(DataDirectory::deleteAll);
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    @Override
    public int gpusPerNode() {
        return client.cluster().value().gpus().total() / Math.max(1, process.nodes());
    }

    @Override
    public void startMonitoring(Consumer<String> events) {
        listener = Optional.of(events);
        if (client.health().value().mode().equals("off")) {
            client.changePolicy(Map.of("health", "record"));
        }
    }

    @Override
    public void enableFaultTolerance() {
        faultTolerant = true;
        client.changePolicy(Map.of("health", "act", "recovery", "auto"));
    }

    @Override
    public long submit(Map<String, Json> keys, Optional<Training> training) {
        Map<String, Json> file = new LinkedHashMap<>(keys);
        if (training.isPresent() && !file.containsKey("run") && !file.containsKey("workload")) {
            throw new IllegalArgumentException(
                    "run: the model %s has no program for this machine; give `run`, which finds $MODEL and $DATASET"
                            .formatted(training.get().model()));
        }
        if (faultTolerant) {
            file.putIfAbsent("checkpoint", new Json.Obj(Map.of("resumes", Json.of(true))));
        }
        if (!(call(
                        () ->
                                client.jobs()
                                        .submit(new Submission(JsonWriter.line(new Json.Obj(file))))
                                        .value())
                instanceof Job job)) {
            throw new IllegalArgumentException(
                    "the file made a schedule, workflow or service, which has no job id");
        }
        submitted.add(job.metadata().id());
        return job.metadata().id();
    }

    private static <T> T call(Supplier<T> request) {
        try {
            return request.get();
        } catch (ClientException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    @Override
    public JobReport status(long jobId) {
        Job job = call(() -> client.jobs().get(Long.toString(jobId)).value());
        var status = job.status();
        Instant end =
                status.finishedAt() == null ? Instant.now() : Instant.parse(status.finishedAt());
        double seconds =
                Duration.between(Instant.parse(Objects.requireNonNull(status.submittedAt())), end)
                                .toMillis()
                        / 1_000.0;
        return new JobReport(
                jobId,
                job.metadata().name(),
                JobState.valueOf(status.state()),
                seconds,
                status.attempt(),
                status.gpuSeconds().held() / 3_600,
                (status.gpuSeconds().held() - status.gpuSeconds().useful()) / 3_600,
                status.reason() == null ? status.message() : status.reason().message(),
                false);
    }

    @Override
    public JobReport monitor(long jobId) throws InterruptedException {
        status(jobId);
        client.jobs().monitor(Long.toString(jobId), _ -> deliverEvents());
        return status(jobId);
    }

    @Override
    public void advance(Duration time) throws InterruptedException {
        long until = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = until - System.nanoTime()) {
            TimeUnit.NANOSECONDS.sleep(Math.min(left, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)));
            deliverEvents();
        }
    }

    private void deliverEvents() {
        listener.ifPresent(hearer -> {
            for (ClusterEvent event :
                    client.events(Query.NONE.with("after", "" + lastEvent).with("limit", "1000"))
                            .values()) {
                lastEvent = event.sequence();
                if (REPORTED.contains(event.type())) {
                    hearer.accept(event.time() + " " + event.message());
                }
            }
        });
    }

    @Override
    public void cancel(long jobId) {
        call(() -> client.jobs().cancel(Long.toString(jobId), null));
    }

    @Override
    public void failNodeOf(long jobId, Duration repair) {
        throw new IllegalStateException(
                "only a simulated node can be failed; this cluster is real");
    }

    @Override
    public void close() {
        try {
            if (temporary.isPresent()) {
                stopJobs();
            }
        } finally {
            http.close();
            process.close();
            temporary.ifPresent(LocalBackend::deleteUnlessResults);
        }
    }

    private static void deleteUnlessResults(Path data) {
        if (hasFiles(data.resolve("agent/outputs")) || hasFiles(data.resolve("agent/named"))) {
            System.err.printf(
                    "stoker: jobs left results in %s; open it again as dataDir, or delete it%n",
                    data);
        } else {
            DataDirectory.deleteAll(data);
        }
    }

    private static boolean hasFiles(Path folder) {
        try {
            return !FileTree.files(folder).isEmpty();
        } catch (IOException unknown) {
            return true;
        }
    }

    /// Workers outlive their agent, and no later one could adopt them without its directory.
    private void stopJobs() {
        for (long id : submitted) {
            try {
                client.jobs().cancel(Long.toString(id), "the cluster was closed");
            } catch (ClientException ended) {
                continue;
            }
        }
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_MILLIS);
        while (process.busy() && System.nanoTime() < until) {
            java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
        }
    }
}
