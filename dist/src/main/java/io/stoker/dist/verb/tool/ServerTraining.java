package io.stoker.dist.verb.tool;

import io.stoker.api.job.JobUpdate;
import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.job.JobsVerb;
import io.stoker.client.Jobs;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.dist.assembly.Demo;
import io.stoker.dist.assembly.Newcomer;
import io.stoker.dist.logging.Logging;
import io.stoker.dist.verb.admin.ProcessLog;
import io.stoker.model.image.StateImage;
import io.stoker.raft.Backup;
import io.stoker.raft.api.JournalException;
import io.stoker.simulator.edge.experiment.Experiment;
import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.experiment.Simulation;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.report.RunTally;
import io.stoker.simulator.shell.SimulatedCluster;
import io.stoker.simulator.workload.Arrivals;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Starts a cluster in a temporary directory, uses it and stops it, so that the launcher can record
/// which classes a cluster loads and which of its methods run often: the next one starts warm.
final class ServerTraining {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final int MOST_LOOKS = 100;

    /// Enough for the methods on a job's way to leave a profile behind.
    private static final int SHORT_JOBS = 1_500;

    private static final int RELAYED_JOBS = 300;
    private static final int WAITING_TASKS = 4_000;
    private static final int LISTS = 15;

    private static final String BUSY =
            """
            cluster: {nodes: 2000, gpus: 8, type: H100}
            workload: {generate: poisson, jobs: 15000, jobsPerMinute: 100000, meanDuration: 600s, gpus: [1], workers: [1]}
            """;

    private static final List<String> PATHS =
            List.of(
                    "/api/v1/jobs?state=active&q=a&sort=-status.waitSeconds&fields=metadata.name",
                    "/api/v1/nodes",
                    "/api/v1/gpus",
                    "/api/v1/queues",
                    "/api/v1/events",
                    "/api/v1/faults",
                    "/api/v1/cluster",
                    "/api/v1/topology",
                    "/api/v1/policies",
                    "/api/v1/simulation",
                    "/api/v1/jobs/1",
                    "/api/v1/jobs/1/why",
                    "/api/v1/jobs/1/logs?rank=0",
                    "/cluster/status",
                    "/tasks",
                    "/readyz");

    private ServerTraining() {}

    /// The API keeps its token: root trains on machines that have other users.
    static Settings settings(Session session, Path data) {
        Settings settings = SettingsLoader.builtIn(session);
        for (Setting address : List.of(Setting.HTTP, Setting.RAFT, Setting.AGENTS)) {
            settings = settings.with(address, ANY_PORT, "training");
        }
        return settings.with(Setting.DATA_DIR, data.toString(), "training")
                .with(Setting.GPUS, "2", "training");
    }

    static int run(Session session) throws IOException {
        Path data = Files.createTempDirectory("stoker-train-");
        Settings settings = settings(session, data);
        ProcessLog.start(settings.with(Setting.LOG_LEVEL, "warn", "training"), "train", session);
        ClusterPlan plan =
                new ClusterPlan(
                        settings,
                        data,
                        true,
                        Optional.of(new ClusterPlan.DemoPlan(2, 2, 0, 1, false)));
        withSeveral(settings, data.resolve("several"));
        ClusterProcess process = ClusterProcess.start(plan);
        try (AutoCloseable _ = Demo.deleting(process, data)) {
            use(client(process));
        } catch (Exception broken) {
            throw new IOException("training: " + broken, broken);
        }
        Logging.stop();
        return ExitCode.OK;
    }

    /// What a controller does when seconds count: it starts from a snapshot, follows another, and
    /// passes requests on.
    private static void withSeveral(Settings settings, Path data) throws IOException {
        try {
            Backup.restore(busyState(), data.resolve("c1/journal"), System.currentTimeMillis());
        } catch (JournalException refused) {
            throw new IOException("training: " + refused, refused);
        }
        try (ClusterProcess first = controller(settings, data, "c1", Optional.empty());
                ClusterProcess second =
                        controller(settings, data, "c2", Optional.of(client(first)))) {
            ServerClient follower = new ServerClient(URI.create(second.url()), token(first));
            Json held = JsonReader.read("{\"run\":\"true\",\"held\":true}");
            for (int job = 0; job < RELAYED_JOBS; job++) {
                follower.post("/api/v1/jobs", held);
            }
            follower.get("/api/v1/controllers?consistent=true");
        }
    }

    private static ClusterProcess controller(
            Settings settings, Path data, String name, Optional<ServerClient> join) {
        return ClusterProcess.start(
                new ClusterPlan(
                        settings.with(Setting.NODE_NAME, name, "training"),
                        data.resolve(name),
                        false,
                        Optional.empty(),
                        join.map(StokerClient::new).map(cluster -> new Newcomer(() -> cluster))));
    }

    private static ServerClient client(ClusterProcess process) throws IOException {
        return new ServerClient(URI.create(process.url()), token(process));
    }

    static Optional<String> token(ClusterProcess process) throws IOException {
        return SecretFile.read(process.token().orElseThrow());
    }

    /// {@return the state of a simulated cluster in the middle of its work}
    private static StateImage busyState() {
        Experiment experiment =
                new Experiments(new TraceFolder(Optional.empty(), Path.of("")))
                        .parse("training", BUSY, "training", Path.of(""), Map.of());
        Arrivals arrivals = experiment.workload().arrivals(1, 0);
        var cluster =
                new SimulatedCluster(
                        Simulation.scenario(experiment, arrivals),
                        new RunTally(
                                SimulatedCluster.START_AT,
                                arrivals.atMillis(arrivals.count() - 1)));
        while (cluster.arrived() < arrivals.count()) {
            cluster.step();
        }
        return cluster.state().image();
    }

    private static void use(ServerClient client) {
        client.post(
                "/api/v1/jobs", JsonReader.read("{\"name\":\"a\",\"gpus\":1,\"run\":[\"true\"]}"));
        client.post("/submit", JsonReader.read("{\"workload\":\"sleep\",\"duration\":0}"));
        client.call("POST", "/api/v1/jobs", "application/yaml", "name: b\nrun: 'true'\n");
        for (int look = 0;
                look < MOST_LOOKS
                        && !JobStates.ended(new StokerClient(client).jobs().get("1").value());
                look++) {
            client.get("/api/v1/cluster");
        }
        PATHS.forEach(client::get);
        Json shortJob = JsonReader.read("{\"workload\":\"sleep\",\"duration\":0}");
        for (int job = 0; job < SHORT_JOBS; job++) {
            client.post("/submit", shortJob);
        }
        listAndCancel(client);
    }

    /// Each task that is updated has a record, and so a row in the list.
    private static void listAndCancel(ServerClient client) {
        String file =
                "{array: 1-%d, gpus: 2, workload: {executor: sleep, duration_ms: 600000}}"
                        .formatted(WAITING_TASKS);
        long array =
                client.call("POST", "/api/v1/jobs", "application/yaml", file)
                        .body()
                        .at("metadata.id")
                        .whole();
        List<String> tasks =
                IntStream.rangeClosed(1, WAITING_TASKS)
                        .mapToObj(index -> array + "_" + index)
                        .toList();
        Jobs jobs = new StokerClient(client).jobs();
        jobs.updateAll(tasks.subList(0, WAITING_TASKS / 4), new JobUpdate("1h", null, null));
        for (int list = 0; list < LISTS; list++) {
            jobs.list(JobsVerb.usualQuery(), WAITING_TASKS);
        }
        jobs.cancelAll(tasks, null, false);
    }
}
