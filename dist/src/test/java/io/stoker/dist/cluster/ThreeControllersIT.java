package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.EventStream;
import io.stoker.client.wire.HttpWire;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.model.level.FeatureLevel;
import io.stoker.raft.Backup;
import io.stoker.raft.api.JournalException;
import io.stoker.spec.json.Json;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three controllers as processes and a node, while the controller that leads is killed and the
/// next one is frozen.
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("system")
class ThreeControllersIT {

    @TempDir private Path folder;

    private final List<LiveProcess> controllers = new ArrayList<>();
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private volatile String refused = "";
    private Optional<AgentProcess> node = Optional.empty();
    private Optional<RealHistory> history = Optional.empty();

    @AfterEach
    void stop() {
        node.ifPresent(AgentProcess::close);
        controllers.forEach(LiveProcess::close);
        history.ifPresent(RealHistory::close);
    }

    @Test
    void loseNothingAndDisturbNobodyWhenTheirLeaderDiesOrFreezes() throws Exception {
        start("c1");
        // The node hears of the others when they come.
        node = Optional.of(startNode());
        start("c2", "--join", controllers.getFirst().url());
        start("c3", "--join", controllers.getFirst().url());
        ServerClient client = client();
        String job =
                run(
                        "long",
                        // It ends with this test's folder, whatever becomes of its node.
                        "echo $$ >> %1$s/starts; while [ -e %1$s/starts ]; do sleep 0.5; done"
                                .formatted(folder));
        TestWaits.await()
                .until(
                        () -> client.get("/api/v1/jobs/" + job).at("status.state").text(),
                        "RUNNING"::equals);
        Json before = client.get("/api/v1/jobs/" + job);

        history =
                Optional.of(
                        new RealHistory(
                                controllers.stream().map(one -> client(List.of(one))).toList()));
        Thread load = Thread.ofVirtual().start(this::submitUntilInterrupted);
        TestWaits.await().alias("the watcher resumes").until(history.get().watcher()::hasResumed);
        LiveProcess killed = leader();
        assertThat(shell(killed).typing("value").run("secret", "set", "hf").code()).isZero();
        killed.kill();
        submitted(20);
        LiveProcess next = leader();
        assertThat(next).isNotSameAs(killed);
        assertThat(shell(next).run("secret", "list").out()).containsPattern("hf .* ok");
        killed.restart();
        TestWaits.await().alias("all controllers catch up").until(() -> caughtUp(client));

        assertWatcherKeepsUp();
        // On a busy machine the lead may have moved again. A live leader's stream never ends.
        LiveProcess frozen = leader();
        LiveProcess follower = frozen == killed ? next : killed;
        try (EventStream passedOn = client(List.of(follower)).stream("/api/v1/stream")) {
            frozen.signal("STOP");
            // Few, for every third waits 8 s at the frozen one.
            submitted(6);
            // It must end, or its reader never looks for the new leader.
            while (passedOn.next().isPresent()) {
                Thread.onSpinWait();
            }
        }
        frozen.signal("CONT");
        submitted(20);
        assertWatcherKeepsUp();
        load.interrupt();
        load.join();
        history.get().close();

        history.get().check(client(List.of(leader())));
        Json after = client.get("/api/v1/jobs/" + job);
        assertThat(after.at("status.attempt").whole()).as("it ran on").isEqualTo(1);
        assertThat(after.at("status.startedAt")).isEqualTo(before.at("status.startedAt"));
        List<String> starts = Files.readAllLines(folder.resolve("starts"));
        assertThat(starts).hasSize(1);
        assertThat(ProcessHandle.of(Long.parseLong(starts.getFirst())))
                .as("its process")
                .isPresent();
        assertThat(client.list("/api/v1/jobs?q=load-", 100_000).items())
                .extracting(one -> one.at("metadata.name").text())
                .as("each once")
                .doesNotHaveDuplicates()
                .containsAll(acknowledged);
        client.post("/api/v1/jobs/" + job + "/cancel", new Json.Obj(Map.of()));
        assertChargedOnce(job);
        assertNewestFeatureLevel();
        assertFollowerSaysItsAgeAndCanBeRemoved();
    }

    @Test
    void aFollowedLogIsWholeAfterTheLeaderDies() throws Exception {
        start("c1");
        node = Optional.of(startNode());
        start("c2", "--join", controllers.getFirst().url());
        start("c3", "--join", controllers.getFirst().url());
        Path hold = Files.createFile(folder.resolve("hold"));
        String job =
                run(
                        "talks",
                        "echo one; while [ -e %s ]; do sleep 0.1; done; echo two".formatted(hold));
        LiveProcess killed = leader();
        Shell follower = shell(controllers.get((controllers.indexOf(killed) + 1) % 3));
        Shell.Running logs = follower.start("logs", job, "-f");
        Shell.Running wait = follower.start("wait", job);
        TestWaits.await().until(() -> logs.out().toString().equals("one\n"));

        killed.kill();
        Files.delete(hold);

        assertThat(logs.end().get().out()).isEqualTo("one\ntwo\n");
        assertThat(wait.end().get().code()).as(wait.err().toString()).isZero();
    }

    @Test
    void aPipeThroughAFollowerIsWholeAfterTheLeaderFreezes() throws Exception {
        start("c1");
        node = Optional.of(startNode());
        start("c2", "--join", controllers.getFirst().url());
        start("c3", "--join", controllers.getFirst().url());
        Path hold = Files.createFile(folder.resolve("hold"));
        String input = "0123456789\r\n".repeat(400_000);
        String script =
                "cat; while [ -e %s ]; do sleep 0.1; done; echo end; echo apart >&2"
                        .formatted(hold);
        LiveProcess frozen = leader();
        Shell follower = shell(controllers.get((controllers.indexOf(frozen) + 1) % 3));
        Shell.Running run =
                follower.typing(input).start("run", "--cpus", "0.1", "--", "sh", "-c", script);
        TestWaits.await().until(() -> run.out().size() == input.length());

        frozen.signal("STOP");
        Files.delete(hold);

        assertThat(run.end().get().code()).as(run.err().toString()).isZero();
        assertThat(run.end().get().out().equals(input + "end\n")).as("the same bytes").isTrue();
        assertThat(run.end().get().err()).contains("apart");
    }

    @Test
    void readsThroughAFollowerSurviveAnElection() throws Exception {
        start("c1");
        node = Optional.of(startNode());
        start("c2", "--join", controllers.getFirst().url());
        start("c3", "--join", controllers.getFirst().url());
        // Larger than all buffers on the way.
        String job =
                "/api/v1/jobs/" + run("big", "echo done; seq 9000000 > $STOKER_OUTPUT_DIR/all");
        TestWaits.await()
                .until(() -> client().get(job).at("status.state").text(), "COMPLETED"::equals);
        LiveProcess frozen = leader();
        String url = controllers.get((controllers.indexOf(frozen) + 1) % 3).url() + job;
        String token = "Bearer " + client().token().orElseThrow();
        Function<String, HttpRequest> get =
                path ->
                        HttpRequest.newBuilder(URI.create(url + path))
                                .header("Authorization", token)
                                .build();

        try (HttpClient http = HttpClient.newHttpClient();
                InputStream begun =
                        http.send(get.apply("/outputs/download"), BodyHandlers.ofInputStream())
                                .body()) {
            var zip = new ZipInputStream(new BufferedInputStream(begun));
            assertThat(zip.getNextEntry().getName()).isEqualTo("all");
            frozen.signal("STOP");
            var replies =
                    Stream.of("/logs/download", "/logs", "/lines", "/outputs/download?path=missing")
                            .map(path -> http.sendAsync(get.apply(path), BodyHandlers.ofString()))
                            .toList();

            assertThat(replies)
                    .extracting(one -> one.join().statusCode())
                    .containsExactly(200, 200, 200, 404);
            assertThat(replies.subList(0, 3))
                    .allSatisfy(one -> assertThat(one.join().body()).contains("done"));
            assertThat(zip.transferTo(OutputStream.nullOutputStream())).isEqualTo(70_888_896);
        } finally {
            frozen.signal("CONT");
        }
    }

    @Test
    void aKilledLeadersNotificationIsSentAfterItsRestart() throws Exception {
        Path mail = folder.resolve("mail");
        // The first try lasts as long as its controller.
        String command =
                "if [ -e %1$s ]; then echo $STOKER_EVENT >> %1$s; else : > %1$s; while kill -0 $PPID; do sleep 0.2; done; fi";
        start("c1", "--notify-command", command.formatted(mail));
        Shell shell = shell(leader());
        Files.writeString(
                folder.resolve("job.yaml"), "{run: x, gpus: 0, held: true, notify: {to: ada}}");
        assertThat(shell.run("submit", "job.yaml").code()).isZero();
        assertThat(shell.run("cancel", "1").code()).isZero();
        TestWaits.await().until(() -> Files.exists(mail));

        controllers.getFirst().kill();
        controllers.getFirst().restart();

        TestWaits.await().untilAsserted(() -> assertThat(mail).hasContent("cancelled"));
    }

    private void assertNewestFeatureLevel() throws JournalException {
        Path file = folder.resolve("state.backup");
        Shell.Ran ran = shell(leader()).run("backup", file.toString());
        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(Backup.read(file).featureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }

    private Shell shell(LiveProcess asked) {
        return new Shell(folder)
                .set("STOKER_SERVER", asked.url())
                .set("STOKER_TOKEN", client().token().orElseThrow());
    }

    private void assertWatcherKeepsUp() {
        long newest = client().get("/api/v1/events?limit=1").at("metadata.lastSequence").whole();
        TestWaits.await()
                .alias("the watcher is shown event " + newest)
                .until(() -> history.orElseThrow().watcher().last(), last -> last >= newest);
    }

    /// Three leaders have counted for it.
    private void assertChargedOnce(String job) {
        for (LiveProcess one : controllers) {
            ServerClient own = client(List.of(one));
            String held = "status.gpuSeconds.held";
            TestWaits.await().until(() -> timeOf(own, job, "AllocationReleased"), time -> time > 0);
            long millis = timeOf(own, job, "AllocationReleased") - timeOf(own, job, "GangPlaced");
            TestWaits.await()
                    .alias("held for %d ms".formatted(millis))
                    .until(
                            () -> own.get("/api/v1/jobs/" + job),
                            found -> Math.abs(found.at(held).number() - millis / 1e3) < 0.002);
        }
    }

    private static long timeOf(ServerClient client, String job, String type) {
        return client
                .get("/api/v1/events?job=%s&type=%s".formatted(job, type))
                .at("items")
                .items()
                .stream()
                .mapToLong(event -> Instant.parse(event.at("time").text()).toEpochMilli())
                .sum();
    }

    private void assertFollowerSaysItsAgeAndCanBeRemoved() throws IOException {
        LiveProcess leader = leader();
        int place = (controllers.indexOf(leader) + 1) % controllers.size();
        String token = client().token().orElseThrow();
        var read =
                URI.create(controllers.get(place).url() + "/api/v1/queues")
                        .toURL()
                        .openConnection();
        read.setRequestProperty("Authorization", "Bearer " + token);
        assertThat(read.getHeaderField("Stoker-Age-Millis")).containsOnlyDigits();

        Shell shell = shell(leader);
        String name = "c" + (place + 1);
        assertThat(shell.run("controllers").out()).contains(name, "leader", "follower");
        Shell.Ran removed = shell.run("controllers", "remove", name);
        assertThat(removed.code()).as(removed.err()).isZero();
        assertThat(shell.run("controllers").out()).doesNotContain(name);
    }

    private void start(String name, String... more) throws Exception {
        Path own = Files.createDirectories(folder.resolve(name));
        List<String> words = new ArrayList<>(List.of("--name", name, "--data-dir", own.toString()));
        words.addAll(List.of(more));
        // One user's home: there a newcomer finds the token of the first.
        controllers.add(LiveProcess.start("controller", folder, words.toArray(String[]::new)));
    }

    private AgentProcess startNode() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Session session =
                new Session(
                        InputStream.nullInputStream(),
                        nowhere,
                        nowhere,
                        Terminal.NONE,
                        Map.of("HOME", folder.toString()),
                        Map.of(),
                        folder);
        Json first = client().get("/api/v1/controllers").at("items").items().getFirst();
        return AgentProcess.start(
                SettingsLoader.builtIn(session)
                        .with(Setting.AGENTS, first.at("spec.agents").text(), "test")
                        .with(Setting.SERVER, controllers.getFirst().url(), "test")
                        .with(Setting.DATA_DIR, folder.resolve("n1").toString(), "test")
                        .with(Setting.GPUS, "1", "test")
                        .with(Setting.NODE_NAME, "n1", "test"),
                Optional.empty());
    }

    private ServerClient client() {
        return client(controllers);
    }

    /// {@return who asks these controllers, in this order, with the token of the first}
    private ServerClient client(List<LiveProcess> asked) {
        try {
            String token = Files.readString(folder.resolve("c1/token")).strip();
            Map<URI, Optional<String>> tokens = new LinkedHashMap<>();
            asked.forEach(one -> tokens.put(URI.create(one.url()), Optional.of(token)));
            return new ServerClient(tokens, new HttpWire(Optional.empty()), _ -> {});
        } catch (IOException none) {
            throw new UncheckedIOException(none);
        }
    }

    private String run(String name, String script) {
        Json job =
                new Json.Obj(
                        Map.of("name", Json.of(name), "run", Json.of(script), "gpus", Json.of(1)));
        return client().post("/api/v1/jobs", job).at("metadata.id").text();
    }

    /// Submissions go to each controller in turn; each is repeated until somebody takes it.
    private void submitUntilInterrupted() {
        for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
            // Slowly enough for controllers to remember every event.
            TestWaits.pause(Duration.ofMillis(50));
            String name = "load-" + i;
            List<LiveProcess> order = new ArrayList<>(controllers);
            Collections.rotate(order, i);
            Json job =
                    new Json.Obj(
                            Map.of(
                                    "name",
                                    Json.of(name),
                                    "run",
                                    Json.of("true"),
                                    "held",
                                    Json.of(true)));
            try {
                client(order).post("/api/v1/jobs", job);
                acknowledged.add(name);
            } catch (ClientException noAnswer) {
                // It was not acknowledged, and may be there or not.
                refused = noAnswer.getMessage();
            }
        }
    }

    private void submitted(int more) {
        int before = acknowledged.size();
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(acknowledged.size())
                                .as(() -> "submissions are taken: " + refused)
                                .isGreaterThanOrEqualTo(before + more));
    }

    private LiveProcess leader() {
        return TestWaits.await().until(this::leaders, all -> all.size() == 1).getFirst();
    }

    /// {@return those that say of themselves that they lead}
    private List<LiveProcess> leaders() {
        return controllers.stream().filter(ThreeControllersIT::leads).toList();
    }

    private static boolean leads(LiveProcess one) {
        try {
            return new ServerClient(URI.create(one.url()), Optional.empty())
                    .get("/readyz")
                    .at("role")
                    .text()
                    .equals("leader");
        } catch (ClientException dead) {
            return false;
        }
    }

    private static boolean caughtUp(ServerClient client) {
        return client.get("/api/v1/controllers").at("items").items().stream()
                .allMatch(one -> one.at("status.silentSeconds").number() < 1);
    }
}
