package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.SigningKey;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.CheckpointReport.Outcome;
import io.stoker.model.command.Command;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.feature.Capability;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.search.TrialReport;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.TestWaits;
import io.stoker.server.access.AccessConfig;
import io.stoker.server.history.HistoryConfig;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.NotifyRules;
import io.stoker.testing.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Plants a marker in every private field, and reads every route, stream topic and Slurm column as
/// everybody who must not see it. Routes and topics come from the server, so a new one is covered.
class PrivateFieldsTest {

    private static final String MARKER = "m4rker";
    private static final String PRIVATE =
            "env: {KEY: m4rker-value, m4rker_name: x}, secrets: {TOKEN: m4rker-secret}, notify: {webhook: 'http://127.0.0.1:1/m4rker'}";
    private static final String LIST = "run: [/m4rker/train, --api-key, m4rker-key], ";

    @TempDir private Path data;
    private TestCluster cluster;
    private Door door;
    private String owner;

    @BeforeEach
    void plant() {
        cluster =
                new TestCluster(
                        InstantSource.system(),
                        UnaryOperator.identity(),
                        Optional.of(HistoryConfig.of("", data, 86_400_000)));
        door =
                new Door(
                        new TestServer(
                                cluster,
                                HttpConfig.loopback(FreePorts.next(), "1.2.3")
                                        .withAccess(
                                                AccessConfig.TOKENS
                                                        .withRequestsPerSecond(100_000)
                                                        .withAudit(data.resolve("audit"))),
                                Optional.empty()));
        cluster.controller().notifyRules(new NotifyRules(List.of("127.0.0.1:1"), ""));
        cluster.ask(at -> new Command.SetSigningKey(at, new SigningKey("c4".repeat(32))));
        cluster.join(
                Capability.withAgent(
                        NodeSpec.simulated("n1", 8, "H100").withRealm(Realm.REAL),
                        FeatureLevel.NEWEST));
        owner = door.let("ada", AccessRole.SUBMITTER);
        submit(LIST + "workers: 2, retries: {max: 0, scope: worker}");
        fail(1, Cause.USER_ERROR);
        // Rank 0 is replaced; the failure of the only survivor ends the job.
        fail(1, 1, Cause.USER_ERROR);
        submit("run: 'echo m4rker-script', args: [m4rker-argument]");
        fail(2, Cause.NODE);
        submit("workload: {executor: fetch, url: m4rker-url}, held: true");
        submit(LIST + "kind: Service, name: one, replicas: 1");
        fail(4, Cause.USER_ERROR);
        awaitRunning(5);
        submit(
                LIST
                        + "array: 0-1%1, matrix: {X: [m4rker-a, m4rker-b]}, search: {metric: m4rker_loss}");
        submit(LIST + "name: one, schedule: '@yearly'");
        cluster.logs.put("1/0", "m4rker-log\n");
        plantWhatJobsWrite();
    }

    /// Job 5 is the service's second replica.
    private void plantWhatJobsWrite() {
        long epoch = awaitRunning(5);
        cluster.hear(5, 1, CheckpointReport.saved(1, "/m4rker/step-1", 10, 10));
        cluster.hear(
                5, 2, new CheckpointReport(Outcome.REFUSED, 2, "", 0, 0, 0, 1, "m4rker is busy"));
        var scalar = Map.of("m4rker_loss", new JobProgress.StepValue(2, 0.5));
        cluster.controller()
                .viewStore()
                .progress(
                        cluster.controller().now(),
                        new JobProgress.Words(5, epoch, 0, 2, 10, scalar));
    }

    @Test
    void othersSeeWhichTaskIsTheBestButNotItsValue() {
        String viewer = door.let("ben", AccessRole.VIEWER);
        long epoch = awaitRunning(7);
        cluster.ask(at -> new ReportTrial(at, 7, epoch, TrialReport.ofLast(0.8642)));
        cluster.ask(at -> new Command.ReportWorkerExited(at, 7, epoch, 0, WorkerExit.SUCCESS));

        assertThat(door.get(viewer, "/api/v1/jobs/6").json().at("/status/tasks/best/id").asLong())
                .isEqualTo(7);
        for (String path : List.of("/api/v1/jobs/6", "/api/v1/jobs/6/tasks")) {
            assertThat(door.get(owner, path).body()).contains("0.8642", MARKER);
            assertThat(door.get(viewer, path).body()).doesNotContain("0.8642", MARKER);
        }
        assertThat(door.get(owner, "/api/v1/jobs/6/task-metrics").body()).contains(MARKER);
        assertThat(door.get(viewer, "/api/v1/jobs/6/task-metrics").body()).doesNotContain(MARKER);
        String sorted = "/api/v1/jobs/6/tasks?sort=-values.X";
        assertThat(door.get(owner, sorted).json().at("/items/0/name").asText()).isEqualTo("6_1");
        assertThat(door.get(viewer, sorted).json().at("/items/0/name").asText()).isEqualTo("6_0");
    }

    @Test
    void othersReadAFailureFromItsCauseAndCode() {
        String viewer = door.let("ben", AccessRole.VIEWER);
        assertThat(message(viewer, 1)).isEqualTo("rank 1: exit code 127");
        assertThat(door.get(viewer, "/api/v1/events?job=2").body())
                .contains("a failure of node n1");
        assertThat(door.get(viewer, "/api/v1/jobs/5").json().at("/status/progress/step").asInt())
                .isEqualTo(2);

        for (Cause cause :
                List.of(Cause.MISSING_OUTPUT, Cause.NETWORK, Cause.NODE, Cause.OUT_OF_MEMORY)) {
            long job = door.submit(owner, "{\"run\":\"true\"}");
            long epoch = awaitRunning(job);
            // A job can make its message begin like one of the controller's.
            var exit = new WorkerExit(1, cause, "node n1 was lost: m4rker");
            cluster.ask(at -> new Command.ReportWorkerExited(at, job, epoch, 0, exit));
            for (String path : List.of("/api/v1/jobs/", "/api/v1/events?job=")) {
                assertThat(door.get(owner, path + job).body()).contains(MARKER);
                assertThat(door.get(viewer, path + job).body()).doesNotContain(MARKER);
            }
        }
    }

    @Test
    void othersReadWhyAPersonCancelledAJobButNotWhyAReplicaWasStopped() {
        String viewer = door.let("ben", AccessRole.VIEWER);
        cluster.ask(at -> new Command.CancelJob(at, 3, "ada", "not needed"));
        cluster.ask(at -> new Command.CancelJob(at, 5, "service", "it stayed unready: m4rker"));

        assertThat(message(viewer, 3)).contains("not needed");
        assertThat(message(owner, 5)).contains(MARKER);
        assertThat(message(viewer, 5)).doesNotContain(MARKER);
    }

    private String message(String token, long job) {
        return door.get(token, "/api/v1/jobs/" + job).json().at("/status/message").asText();
    }

    @AfterEach
    void close() {
        door.close();
    }

    private void submit(String keys) {
        TestServer.Got got =
                door.server.post(
                        "/api/v1/jobs",
                        "{%s, %s}".formatted(keys, PRIVATE),
                        "Content-Type",
                        "application/yaml",
                        "Authorization",
                        "Bearer " + owner);
        assertThat(got.status()).as(got.body()).isEqualTo(201);
    }

    private long awaitRunning(long job) {
        TestWaits.await()
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(cluster.controller().views().job(job)).isPresent());
        cluster.untilRunning(job);
        return cluster.controller().views().job(job).orElseThrow().attempts().getLast().epoch();
    }

    private void fail(long job, Cause cause) {
        fail(job, 0, cause);
    }

    private void fail(long job, int member, Cause cause) {
        long epoch = awaitRunning(job);
        cluster.ask(at ->
                new Command.ReportWorkerExited(
                        at,
                        job,
                        epoch,
                        member,
                        new WorkerExit(127, cause, "/m4rker/train: no such file")));
    }

    @Test
    @Timeout(240)
    @Slow
    void onlyTheOwnerAndOperatorsSeePrivateFields() throws Exception {
        var others = new TreeMap<>(Map.of("nobody", "none"));
        for (AccessRole role : AccessRole.values()) {
            others.put(
                    role.word(),
                    role.includes(AccessRole.OPERATOR)
                            ? door.let("ben", role, "other")
                            : door.let("ben", role));
        }
        others.put("viewer of the queue", door.let("cy", AccessRole.VIEWER, "default"));
        long worker = door.submit(others.get("submitter"), "{\"run\":\"true\"}");
        others.put(
                "job",
                cluster.controller()
                        .views()
                        .access()
                        .jobToken(worker, awaitRunning(worker))
                        .orElseThrow());

        for (String token : List.of(owner, door.let("op", AccessRole.OPERATOR))) {
            assertThat(leaks(token))
                    .containsKeys(
                            "GET /api/v1/jobs/1",
                            "GET /api/v1/jobs/5/series",
                            "GET /api/v1/services/one",
                            "GET /api/v1/events",
                            "stream",
                            "squeue %o",
                            "scontrol")
                    .doesNotContainKey("GET /metrics");
        }
        for (var other : others.entrySet()) {
            assertThat(leaks(other.getValue())).as(other.getKey()).isEmpty();
        }

        HistoryApiTest.sweep(cluster, worker + 1);
        assertThat(cluster.controller().views().job(1)).as("only the history has it").isEmpty();
        assertThat(door.get(owner, "/api/v1/jobs/1").body()).contains(MARKER);
        assertThat(leaks(others.get("viewer"))).isEmpty();
    }

    /// {@return the text around the marker, for each call that shows it}
    private Map<String, String> leaks(String token) throws Exception {
        var replies = new TreeMap<String, String>();
        for (Route route : door.server.routes()) {
            if (route.template().equals("/api/v1/stream")) {
                replies.put("stream", stream(token, route));
            } else if (route.method().equals("GET")
                    || route.method().equals("POST")
                            && route.permission()
                                    .filter(needs -> needs.least() == AccessRole.VIEWER)
                                    .isPresent()) {
                for (String name :
                        route.pathNames().isEmpty()
                                ? List.of("")
                                : List.of("1", "2", "3", "4", "5", "6", "one", "n1")) {
                    String path = route.template().replaceAll("\\{[^}]*}", name);
                    replies.put(
                            route.method() + " " + path,
                            door.send(
                                            token,
                                            route.method(),
                                            path,
                                            route.method().equals("GET")
                                                    ? ""
                                                    : "{\"run\":\"x\",\"gpus\":8}")
                                    .body());
                }
            }
        }
        replies.put("sorted", door.get(token, "/api/v1/jobs?user=ada&sort=metadata.name").body());
        replies.put(
                "search",
                door.get(token, "/api/v1/jobs?q=" + MARKER).json().path("items").isEmpty()
                        ? ""
                        : MARKER);
        readSlurm(token, replies);
        replies.values().removeIf(text -> !text.contains(MARKER));
        replies.replaceAll((_, text) ->
                text.substring(Math.max(0, text.indexOf(MARKER) - 80), text.indexOf(MARKER)));
        return replies;
    }

    private void readSlurm(String token, Map<String, String> replies) {
        for (char letter = 'A'; letter <= 'z'; letter++) {
            replies.put(
                    "squeue %" + letter,
                    slurm(
                            token,
                            "squeue",
                            Map.of("format", "%" + letter, "states", "all", "user", "ada")));
        }
        replies.put(
                "sacct",
                slurm(
                        token,
                        "sacct",
                        Map.of(
                                "format",
                                "ALL",
                                "user",
                                "ada",
                                "parsable2",
                                "",
                                "starttime",
                                "2020-01-01")));
        replies.put(
                "scontrol",
                Stream.of("1", "2", "4", "5")
                        .map(id -> slurm(token, "scontrol", Map.of(), "show", "job", id))
                        .toList()
                        .toString());
    }

    private String slurm(
            String token, String command, Map<String, String> options, String... words) {
        TestServer.Got got =
                door.post(
                        token,
                        "/api/v1/slurm/" + command,
                        new String(
                                Json.bytes(Map.of("options", options, "words", words)),
                                StandardCharsets.UTF_8));
        if (command.equals("sacct")) {
            assertThat(got.json().path("errors").asText()).isEmpty();
        }
        return got.body();
    }

    /// Resumes at the first event, and reads up to the heatmap, which is the last topic of a tick.
    private String stream(String token, Route route) throws Exception {
        String topics =
                route.parameters()
                        .getFirst()
                        .description()
                        .replaceAll("some of |, separated .*| ", "")
                        .replace("ID", "1");
        Matcher id = Pattern.compile("id: ?(\\S+)-\\d+").matcher(read(token, topics));
        return id.find() ? read(token, topics + "&lastEventId=" + id.group(1) + "-0") : "";
    }

    private String read(String token, String query) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(door.server.url("/api/v1/stream?topics=" + query)))
                        .header("Authorization", "Bearer " + token)
                        .build();
        try (HttpClient client = HttpClient.newHttpClient();
                Stream<String> lines =
                        client.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            return lines.takeWhile(line -> !line.matches("event: ?heatmap.*"))
                    .collect(Collectors.joining("\n"));
        }
    }
}
