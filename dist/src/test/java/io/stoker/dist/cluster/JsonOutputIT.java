package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.Verb;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.Verbs;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// With `-o json`, every verb prints only JSON, against two real nodes.
@Timeout(240)
class JsonOutputIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir private static Path folder;
    private static TwoNodes cluster;
    private static final Map<String, String> SAVED = new HashMap<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = TwoNodes.start(Files.createDirectory(folder.resolve("data")));
        String service =
                "{kind: Service, name: chat, run: 'python3 -u -m http.server --bind 127.0.0.1 $PORT', drain: 0, rollout: {minReady: 0}, env: {V: %d}}";
        Files.writeString(folder.resolve("chat1.yaml"), service.formatted(1));
        Files.writeString(folder.resolve("chat2.yaml"), service.formatted(2));
        Files.writeString(
                folder.resolve("nightly.yaml"),
                "{name: nightly, schedule: '@yearly', run: 'true'}");
        Files.writeString(
                folder.resolve("ok.yaml"), "run: 'echo hello; echo 1 > $STOKER_OUTPUT_DIR/a'");
        Files.writeString(folder.resolve("bad.yaml"), "{run: 'echo oops; exit 6', retries: 0}");
        Files.writeString(folder.resolve("lab.yaml"), "{kind: Lab, prices: {A100: {value: 1}}}");
        Files.writeString(folder.resolve("kindless.yaml"), "prices: {A100: {value: 1}}");
        Files.writeString(folder.resolve("held.yaml"), "{run: 'true', held: true}");
        Files.writeString(folder.resolve("wrong.yaml"), "{run: 'true', gpsu: 1}");
        Files.writeString(
                folder.resolve("trace.csv"),
                "submit_s,name,workers,gpus,gpu_type,duration_s,priority,deadline_s\n0,a,1,1,,60,normal,\n");
        Files.writeString(
                folder.resolve("experiment.yaml"),
                "{cluster: {nodes: 2}, workload: {trace: trace.csv}}");
        Files.writeString(folder.resolve("script.sh"), "#!/bin/sh\n#SBATCH --parsable\ntrue\n");
        Files.writeString(
                folder.resolve("flow.yaml"),
                "{name: flow, jobs: [{name: a, run: echo a}, {name: b, run: exit 5, retries: 0, needs: [a]}]}");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Shell shell() {
        return new Shell(folder)
                .set("STOKER_SERVER", cluster.url())
                .set("USER", "ada")
                .typing("value");
    }

    private static String[] words(String line) {
        List<String> words = new ArrayList<>(List.of("-o", "json"));
        Stream.of(line.split(" ")).forEach(word -> words.add(SAVED.getOrDefault(word, word)));
        return words.toArray(String[]::new);
    }

    private static List<JsonNode> documents(String out) throws IOException {
        List<JsonNode> all = new ArrayList<>();
        try (var parser = JSON.createParser(out)) {
            while (parser.nextToken() != null) {
                all.add(JSON.readTree(parser));
            }
        }
        assertThat(all).as(out).allMatch(JsonNode::isContainerNode);
        return all;
    }

    private static List<JsonNode> run(String line, int exitCode) throws IOException {
        // The timeout of the class does not hold for generated tests.
        Shell.Ran ran = shell().start(words(line)).end().orTimeout(120, TimeUnit.SECONDS).join();
        assertThat(ran.code()).as(line + "\n" + ran.err() + ran.out()).isEqualTo(exitCode);
        List<JsonNode> all = documents(ran.out());
        assertThat(all).as(line).isNotEmpty();
        return all;
    }

    /// {@return the options of every verb that runs, by its words}
    private static Map<String, Set<String>> verbs(List<Verb> level, String before) {
        Map<String, Set<String>> found = new TreeMap<>();
        for (Verb verb : level) {
            String path = before + verb.name();
            found.putAll(verbs(verb.verbs(), path + " "));
            if (verb.verbs().isEmpty()) {
                found.put(path, CommandTree.spec(verb, List.of(path)).optionsMap().keySet());
            }
        }
        return found;
    }

    private static Stream<String> verbsWith(String... options) {
        return verbs(Verbs.all(), "").entrySet().stream()
                .filter(verb -> verb.getValue().containsAll(List.of(options)))
                .map(Map.Entry::getKey);
    }

    private static List<String[]> rows() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/json-output.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split("; "))
                .toList();
    }

    private static boolean isOf(String verb, String[] row) {
        return (row[0] + " ").startsWith(verb + " ");
    }

    @Test
    void everyVerbHasARow() throws IOException {
        List<String[]> rows = rows();
        assertThat(verbsWith("-o"))
                .filteredOn(verb -> rows.stream().noneMatch(row -> isOf(verb, row)))
                .as("verbs without a row in json-output.txt")
                .isEmpty();
    }

    @TestFactory
    Stream<DynamicTest> eachRowPrintsOnlyJson() throws IOException {
        return rows().stream().map(row -> DynamicTest.dynamicTest(row[0], () -> check(row)));
    }

    private static void check(String[] row) throws IOException {
        List<JsonNode> all = run(row[0], row.length > 1 ? Integer.parseInt(row[1]) : 0);
        for (int i = 2; i < row.length; i++) {
            String[] sides = row[i].split(" ");
            String found =
                    sides[0].equals("count")
                            ? "" + all.size()
                            : all.getLast().at(sides[0]).asText();
            if (sides[1].startsWith("$")) {
                assertThat(found).as(all.toString()).isNotEmpty();
                SAVED.put(sides[1], found);
            } else {
                assertThat(found).as(all.toString()).isEqualTo(sides[1]);
            }
        }
    }

    @TestFactory
    Stream<DynamicTest> everyVerbFailsAsJson() {
        return verbsWith("-o")
                .map(verb ->
                        DynamicTest.dynamicTest(
                                verb, () -> failsAsWithoutJson(verb + " --no-such-option")));
    }

    @TestFactory
    Stream<DynamicTest> aVerbWithoutJsonRefusesItAsJson() {
        List<String> withJson = verbsWith("-o").toList();
        return verbsWith()
                .filter(verb -> !withJson.contains(verb))
                .map(verb ->
                        DynamicTest.dynamicTest(
                                verb,
                                () ->
                                        assertThat(run(verb, 2).getLast().path("detail").asText())
                                                .startsWith(
                                                        "stoker " + verb + " has no option -o")));
    }

    /// The first row of each verb, with a cluster that nobody has stored.
    @TestFactory
    Stream<DynamicTest> everyVerbWithoutItsClusterFailsAsJson() throws IOException {
        List<String[]> rows = rows();
        return verbsWith("-o", "--server")
                .filter(verb -> !List.of("version", "doctor", "plan").contains(verb))
                .flatMap(verb -> rows.stream().filter(row -> isOf(verb, row)).limit(1))
                .map(row ->
                        DynamicTest.dynamicTest(
                                row[0], () -> failsAsWithoutJson(row[0] + " --cluster nowhere")));
    }

    private static void failsAsWithoutJson(String line) throws IOException {
        String[] words = words(line);
        Shell.Ran plain = shell().run(Stream.of(words).skip(2).toArray(String[]::new));
        assertThat(plain.code()).isNotZero();
        JsonNode error = run(line, plain.code()).getLast();
        assertThat(error.path("kind").asText()).isEqualTo("Error");
        assertThat(error.path("code").asText()).matches("[a-z_]+");
        assertThat(error.path("exitCode").asInt()).isEqualTo(plain.code());
        assertThat(plain.err()).contains(error.path("detail").asText());
    }

    @Test
    void faultsOfASimulatedNodeAndItsJournal(@TempDir Path data) throws IOException {
        Settings settings =
                SettingsLoader.builtIn(TwoNodes.session(data))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test")
                        .with(Setting.DATA_DIR, data.toString(), "test");
        var demo = new ClusterPlan.DemoPlan(1, 8, 0, 1, false);
        try (var own =
                ClusterProcess.start(new ClusterPlan(settings, data, false, Optional.of(demo)))) {
            TestWaits.await().until(own::nodes, nodes -> nodes > 0);
            String server = " --server " + own.url();
            String node = run("nodes" + server, 0).getLast().at("/items/0/metadata/name").asText();
            run("fault inject gpu:" + node + "/0 --class xid79 --for 1h" + server, 0);
            String fault =
                    TestWaits.await()
                            .until(
                                    () ->
                                            run("fault list --open" + server, 0)
                                                    .getLast()
                                                    .at("/items/0/metadata/id")
                                                    .asText(),
                                    id -> !id.isEmpty());
            run("fault delete " + fault + server, 0);
        }
        run("replay " + data, 0);
    }

    @Test
    void aFollowedJobIsOneObjectALine() throws IOException {
        Shell.Ran ran = shell().run(words("submit bad.yaml -f"));
        List<JsonNode> all = documents(ran.out());
        assertThat(ran.out().lines()).hasSameSizeAs(all);
        assertThat(all.getFirst().toString()).contains("oops");
        assertThat(all.getLast().at("/status/exitCode").asInt()).isEqualTo(ran.code()).isEqualTo(6);
    }

    @Test
    void followedEventsAreOneObjectALineAndEndWithAnError(@TempDir Path data) throws IOException {
        Shell.Running events;
        try (TwoNodes own = TwoNodes.start(data)) {
            Shell shell = new Shell(folder).set("STOKER_SERVER", own.url());
            events = shell.start(words("events -f"));
            TestWaits.await()
                    .until(() ->
                            shell.run("submit", "held.yaml").code() == 0
                                    && events.out()
                                            .toString(StandardCharsets.UTF_8)
                                            .contains("JobSubmitted"));
        }
        Shell.Ran ran = events.end().orTimeout(120, TimeUnit.SECONDS).join();
        List<JsonNode> all = documents(ran.out());
        assertThat(ran.out().lines()).hasSameSizeAs(all);
        assertThat(all.getLast().path("exitCode").asInt()).isEqualTo(ran.code()).isNotZero();
    }
}
