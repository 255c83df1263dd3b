package io.stoker.dist.verb.clusters;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.access.TokenRequest;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.clusters.Choice;
import io.stoker.client.clusters.Clusters;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import io.stoker.raft.Backup;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The command line against two real controllers, each behind a proxy: east has 2 GPUs, west 4.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class SeveralClustersIT {
    private final Map<String, ClusterProcess> processes = new LinkedHashMap<>();
    private LossyProxy east;
    private LossyProxy west;
    private Shell shell;
    private Path folder;

    @BeforeAll
    void startControllers(@TempDir Path data) throws InterruptedException {
        processes.put("east", start(data.resolve("east"), 2, "auto"));
        processes.put("west", start(data.resolve("west"), 4, "auto"));
        for (String name : processes.keySet()) {
            TestWaits.await()
                    .until(() -> direct(name).cluster().value().gpus(), gpus -> gpus.idle() > 0);
        }
    }

    private static ClusterProcess start(Path data, int gpus, String tls) {
        Session session =
                new Session(
                        InputStream.nullInputStream(),
                        System.out,
                        System.err,
                        Terminal.NONE,
                        Map.of("HOME", data.toString()),
                        Map.of(),
                        data);
        Settings settings =
                SettingsLoader.builtIn(session)
                        .with(Setting.DATA_DIR, data.toString(), "test")
                        .with(Setting.GATEWAY, "off", "test")
                        .with(Setting.TLS, tls, "test")
                        .with(Setting.GPUS, Integer.toString(gpus), "test");
        for (Setting port : List.of(Setting.HTTP, Setting.RAFT, Setting.AGENTS)) {
            settings = settings.with(port, FreePorts.nextAddress(), "test");
        }
        return ClusterProcess.start(new ClusterPlan(settings, data, true, Optional.empty()));
    }

    @AfterAll
    void stopControllers() {
        processes.values().forEach(ClusterProcess::close);
    }

    @BeforeEach
    void nameClusters(@TempDir Path home) throws IOException {
        folder = home;
        shell = new Shell(home);
        east = new LossyProxy(process("east").http().port());
        west = new LossyProxy(process("west").http().port());
        ok(
                "clusters add east "
                        + east.url()
                        + " --token-file "
                        + process("east").token().orElseThrow());
        shell.typing(token("west") + "\r\n");
        ok("clusters add west " + west.url() + " --token-file -");
        shell.typing("");
    }

    @AfterEach
    void freeGpus() throws IOException, InterruptedException {
        east.close();
        west.close();
        for (String name : processes.keySet()) {
            Query active = Query.NONE.with("state", "active");
            direct(name)
                    .jobs()
                    .list(active, 100)
                    .values()
                    .forEach(job -> cancel(name, job.metadata().id()));
            TestWaits.await()
                    .until(
                            () -> direct(name).cluster().value().gpus(),
                            gpus -> gpus.idle() == gpus.total());
        }
    }

    private void cancel(String cluster, long id) {
        try {
            direct(cluster).jobs().cancel(Long.toString(id), null);
        } catch (ClientException ended) {
            assertThat(ended.kind()).isEqualTo(ClientException.Kind.CONFLICT);
        }
    }

    private ClusterProcess process(String name) {
        return Objects.requireNonNull(processes.get(name));
    }

    private String token(String name) {
        try {
            return Files.readString(process(name).token().orElseThrow()).strip();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private StokerClient direct(String name) {
        return new StokerClient(
                new ServerClient(URI.create(process(name).url()), Optional.of(token(name))));
    }

    private Shell.Ran run(String line) {
        return shell.run(line.split(" "));
    }

    private Shell.Ran ok(String line) {
        Shell.Ran ran = run(line);
        assertThat(ran.code()).as(line + "\n" + ran.err()).isZero();
        return ran;
    }

    /// {@return the cluster of each job of this name}
    private List<String> holders(String job) {
        return processes.keySet().stream()
                .flatMap(name ->
                        direct(name).jobs().list(Query.NONE.with("q", job), 100).values().stream()
                                .map(_ -> name))
                .toList();
    }

    private void fill(String cluster, int gpus, String limit) throws InterruptedException {
        ok("submit --cluster %s --gpus %d --time %s -- sleep 600".formatted(cluster, gpus, limit));
        TestWaits.await()
                .until(
                        () -> direct(cluster).cluster().value().jobs(),
                        counts -> counts.running() == 1);
    }

    @Test
    void eachClusterGetsItsOwnTokenAndNoOther() {
        shell.set("STOKER_TOKEN", "from-the-environment");
        ok("status --cluster all");
        ok("--cluster west queues");
        ok("submit --cluster any --dry-run -- true");

        assertThat(east.requests)
                .isNotEmpty()
                .allMatch(head -> head.contains("Bearer " + token("east")));
        assertThat(west.requests)
                .isNotEmpty()
                .allMatch(head -> head.contains("Bearer " + token("west")));
        assertThat(ok("token show --cluster west").out()).isEqualTo(token("west") + "\n");

        ok("clusters delete west");
        ok("clusters add west " + west.url());
        west.requests.clear();
        assertThat(run("jobs --cluster west").code()).isEqualTo(ExitCode.NOT_ALLOWED);
        assertThat(west.requests).isNotEmpty().noneMatch(head -> head.contains("Bearer"));
    }

    @Test
    void aClusterIsTrustedByItsOwnCertificateOnly() {
        Path data = folder.resolve("north");
        try (ClusterProcess north = start(data, 1, "on")) {
            String add =
                    "clusters add north "
                            + north.url()
                            + " --token-file "
                            + north.token().orElseThrow();
            shell.set("STOKER_CA", data.resolve("ca/ca.pem").toString());
            ok(add);
            assertThat(run("status --cluster north").err())
                    .contains("Cannot verify the TLS certificate", "stoker clusters add --ca");

            ok("clusters delete north");
            ok(add + " --ca " + data.resolve("ca/ca.pem"));
            assertThat(ok("status --cluster north").out()).contains("https://");
        }
    }

    @Test
    void aFlagBeatsTheVariableAndTheVariableBeatsTheDefault() {
        ok("clusters default west");
        assertThat(ok("status").out()).contains(west.url());
        shell.set("STOKER_CLUSTER", "east");
        assertThat(ok("status").out()).contains(east.url());
        assertThat(ok("status --cluster west").out()).contains(west.url());

        shell.set("STOKER_CLUSTER", "").set("STOKER_SERVER", east.url());
        east.requests.clear();
        assertThat(run("jobs").code()).isEqualTo(ExitCode.NOT_ALLOWED);
        assertThat(east.requests).isNotEmpty().noneMatch(head -> head.contains(token("west")));
    }

    @Test
    void anyPrefersAFreePlaceThenTheEarlierForecast() throws InterruptedException {
        fill("east", 2, "5h");
        Shell.Ran free =
                ok("submit --cluster any --gpus 4 --time 1h --name takes-west -- sleep 600");
        assertThat(free.err())
                .contains(
                        "Chose cluster west: the job would start now.",
                        "cluster east refused the request: ");
        assertThat(free.out()).contains("on cluster west.", "-f --cluster west");
        assertThat(holders("takes-west")).containsExactly("west");
        TestWaits.await()
                .until(
                        () -> direct("west").cluster().value().jobs(),
                        counts -> counts.running() == 1);

        Shell.Ran waits = ok("submit --cluster any --gpus 2 --name waits-least --parsable -- true");
        assertThat(waits.err())
                .contains(
                        "Chose cluster west: the job would start in about",
                        "on cluster east it would start in about");
        assertThat(waits.out()).matches("\\d+;west\n");
        assertThat(holders("waits-least")).containsExactly("west");
    }

    @Test
    void theDefaultWinsATieAndRunFollowsTheJobThere() {
        assertThat(
                        JsonReader.read(ok("submit --cluster any --json -- true").out())
                                .at("cluster")
                                .text())
                .isEqualTo("east");
        ok("clusters default west");

        assertThat(ok("run --cluster any --no-stdin --name tied -- echo hello").out())
                .contains("hello");
        assertThat(holders("tied")).containsExactly("west");
    }

    @Test
    void aLostAnswerMakesOneJob() {
        east.answersToLose.set(1);

        assertThat(ok("submit --cluster any --name lost-once -- true").out())
                .startsWith("Submitted job");
        assertThat(east.requests).filteredOn(LossyProxy::isSubmission).hasSize(2);
        assertThat(holders("lost-once")).containsExactly("east");
    }

    @Test
    void anUnknownOutcomeNeverTurnsToAnotherClusterAndTheAdviceFindsTheJob() {
        east.answersToLose.set(100);

        Shell.Ran lost = run("submit --cluster any --name lost-always -- true");

        assertThat(lost.code()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(lost.err()).contains("cluster east may have accepted the job");
        assertThat(west.requests).noneMatch(LossyProxy::isSubmission);
        Matcher advice =
                Pattern.compile("`(--cluster east --idempotency-key \\w+)`").matcher(lost.err());
        assertThat(advice.find()).isTrue();
        east.answersToLose.set(0);
        assertThat(ok("submit " + advice.group(1) + " --name lost-always -- true").out())
                .startsWith("Already submitted");
        assertThat(holders("lost-always")).containsExactly("east");
    }

    @Test
    void aSilentClusterIsLeftOut() {
        ok("submit --cluster west --dry-run -- true");
        east.silent.set(true);

        assertThat(ok("submit --cluster any --cluster-timeout 5s --name not-silent -- true").err())
                .contains("cluster east is unreachable: no answer within 5000 ms");
        assertThat(holders("not-silent")).containsExactly("west");
    }

    @Test
    void submissionsContinueWhileTheDefaultClusterIsDown() throws IOException {
        ok("clusters default east");
        east.close();

        assertThat(ok("submit --cluster any --name beside-outage -- true").err())
                .contains("cluster east is unreachable");
        assertThat(holders("beside-outage")).containsExactly("west");
    }

    @Test
    void aClusterWhereTheUserMayOnlyReadIsLeftOut() {
        shell.typing(
                direct("east")
                        .tokens()
                        .create(new TokenRequest("ana", "viewer", List.of(), "", "1d"))
                        .value()
                        .secret());
        ok("clusters delete east");
        ok("clusters add east " + east.url() + " --token-file - --default");

        assertThat(ok("submit --cluster any --name only-viewer -- true").err())
                .contains("cluster east refused the request");
        assertThat(holders("only-viewer")).containsExactly("west");
    }

    @Test
    void anySubmitsNothingThatNoClusterTakesOrThatBelongsToOne() throws IOException {
        Files.writeString(
                folder.resolve("daily.yaml"), "name: daily\nrun: x\nschedule: '@daily'\n");
        String first = ok("submit --cluster east --parsable -- true").out().strip();
        east.requests.clear();

        Shell.Ran large = run("submit --cluster any --gpus 8 -- true");
        assertThat(large.code()).isEqualTo(ExitCode.UNSCHEDULABLE);
        assertThat(large.err()).contains("nothing was submitted", "\n  east: ", "\n  west: ");
        assertThat(run("submit --cluster any daily.yaml").err()).contains("name one cluster");
        assertThat(run("submit --cluster any -d afterok:" + first + " -- true").err())
                .contains("means other jobs on each cluster");
        assertThat(run("submit --cluster any --idempotency-key k -- true").code())
                .isEqualTo(ExitCode.USAGE);
        assertThat(east.requests).noneMatch(LossyProxy::isSubmission);
        assertThat(west.requests).noneMatch(LossyProxy::isSubmission);
    }

    @Test
    void allListsEveryClusterInEveryFormat() throws InterruptedException {
        fill("east", 1, "1h");
        fill("west", 1, "1h");
        for (String name : processes.keySet()) {
            TestWaits.await()
                    .alias("usage of " + name)
                    .until(
                            () -> direct(name).usage(Query.NONE).value(),
                            usage -> !usage.items().isEmpty());
        }

        for (String verb : List.of("jobs", "nodes", "status", "usage")) {
            String line = verb + " --cluster all";
            assertThat(ok(line).out().lines().map(row -> row.split(" ")[0]).distinct())
                    .as(verb)
                    .containsExactly("CLUSTER", "east", "west");
            assertThat(ok(line + " -o csv").out().lines().map(row -> row.split(",")[0]).distinct())
                    .containsExactly("cluster", "east", "west");
            assertThat(
                            JsonReader.read(ok(line + " --json").out()).at("items").items().stream()
                                    .map(item -> item.at("cluster").text())
                                    .distinct())
                    .containsExactly("east", "west");
        }
        assertThat(
                        ok("status --cluster all -o jsonl")
                                .out()
                                .lines()
                                .map(row -> JsonReader.read(row).at("gpus.total").whole()))
                .containsExactly(2L, 4L);
        assertThat(ok("jobs --cluster all -o name").out()).contains("job/east/", "job/west/");
    }

    @Test
    void allNamesAClusterThatFailsAndShowsTheRest() throws IOException {
        east.close();

        Shell.Ran nodes = run("nodes --cluster all --json");

        assertThat(nodes.code()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(nodes.err()).contains("cluster east is unreachable");
        Json list = JsonReader.read(nodes.out());
        assertThat(list.at("items").items())
                .extracting(item -> item.at("cluster").text())
                .containsExactly("west");
        assertThat(list.at("failures").items())
                .extracting(item -> item.at("cluster").text())
                .containsExactly("east");

        Files.writeString(folder.resolve("home/.config/stoker/clusters/east.token"), "two\nlines");
        Shell.Ran damaged = run("status --cluster all");
        assertThat(damaged.err()).contains("east.token: expected one token");
        assertThat(damaged.out()).contains("west");
    }

    @Test
    void theJavaClientChoosesAndSubmits() {
        try (HttpClient http = HttpClient.newHttpClient()) {
            Map<String, StokerClient> named = new LinkedHashMap<>();
            processes.forEach((name, process) ->
                    named.put(
                            name,
                            StokerClient.of(
                                    URI.create(process.url()), Optional.of(token(name)), http)));
            Submission job = new Submission("{name: from-java, gpus: 3, run: 'true'}");

            Choice choice = Clusters.of(named).choose(job, Duration.ofMinutes(1));
            choice.submit(job);

            assertThat(choice.offers().failures()).containsOnlyKeys("east");
            assertThat(holders("from-java")).containsExactly("west");
        }
    }

    @Test
    void loginStoresOnlyATokenThatWorks() throws IOException {
        String url = process("west").url();
        Path stored = folder.resolve("home/.config/stoker/clusters/lab.token");
        assertThat(shell.typing(token("east")).run("login", url, "--name", "lab").code())
                .isEqualTo(5);
        assertThat(stored).doesNotExist();
        assertThat(shell.run("login", url, token("west")).err())
                .contains("standard input")
                .doesNotContain(token("west"));

        shell.typing("\uFEFF" + token("west") + "\r\n");
        assertThat(shell.run("login", url, "--name", "east").err()).contains("cluster east exists");
        ok("login " + url + " --name lab");
        assertThat(Files.getPosixFilePermissions(stored))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Files.writeString(stored, "expired");
        assertThat(shell.run("login").out()).contains("The default cluster is lab");
        ok("jobs");
    }

    @Test
    void aBackupGivesItsSecretsAndSigningKeyOnlyWithTheKeyFolder() throws Exception {
        ok("backup before --cluster east");
        assertThat(Backup.read(folder.resolve("before")).access().signingKey()).isEmpty();
        shell.typing("c4n4ry");
        ok("secret set hf --cluster east");
        ok("backup plain --cluster east");
        ok("backup whole --authority --cluster east");
        assertThat(Backup.read(folder.resolve("plain")).access().signingKey()).isEmpty();
        var key = Backup.read(folder.resolve("whole")).access().signingKey().orElseThrow();

        for (boolean withKeys : List.of(true, false)) {
            Path data = folder.resolve("restored-" + withKeys);
            ok("restore plain --data-dir " + data);
            ok("token resume --all --data-dir " + data);
            if (withKeys) {
                Files.copy(
                        process("east").token().orElseThrow().resolveSibling("ca/secrets.key"),
                        Files.createDirectory(data.resolve("ca")).resolve("secrets.key"));
            }
            try (ClusterProcess restored = start(data, 2, "auto")) {
                Shell admin =
                        new Shell(data)
                                .set("STOKER_SERVER", restored.url())
                                .set("STOKER_TOKEN", token("east"));
                assertThat(admin.run("secret", "list").out())
                        .contains(withKeys ? "ok" : "key lost");
                Files.writeString(
                        data.resolve("job.yaml"),
                        "{retries: 0, secrets: {KEY: hf}, run: echo $KEY}");
                assertThat(admin.run("submit", "job.yaml", "-f").toString())
                        .contains(withKeys ? "c4n4ry" : "lacks the key of hf");
                admin.run("backup", "again", "--authority");
                assertThat(
                                Backup.read(data.resolve("again"))
                                        .access()
                                        .signingKey()
                                        .map(key::equals))
                        .contains(withKeys);
            }
        }
    }
}
