package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.api.job.JobSubmission;
import io.stoker.model.JobSpec;
import io.stoker.model.OutputRules;
import io.stoker.model.TimeRulesBuilder;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.feature.Capability;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.service.Service;
import io.stoker.server.http.TestServer.Got;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.slurm.SlurmCommands;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every key of the job file against every way to submit and every kind of node, as `job-keys.txt`
/// lists them.
class JobKeysTest {
    private static final List<String> WAYS =
            List.of("job", "workflow", "schedule", "service", "sbatch");
    private static final List<String> NODES = List.of("current", "old", "pod");
    private static final String JOBS = "/api/v1/jobs";

    private static TestServer server;
    private static int serial;

    record Row(String key, String value, String shown, String ways, String nodes) {}

    static List<Row> rows() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/job-keys.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("; "))
                .map(cells -> new Row(cells[0], cells[1], cells[2], cells[3], cells[4]))
                .toList();
    }

    @BeforeAll
    static void open() {
        server = new TestServer();
        server.cluster.join(Capability.withAgent(node("old"), 0));
        var labels = new TreeMap<>(Map.of(NodeSelector.KUBERNETES, "true"));
        int pod =
                server.cluster.join(
                        Capability.withPods(
                                node("pod").toBuilder().labels(labels).build(),
                                FeatureLevel.NEWEST));
        server.cluster.ask(
                at -> new Command.ReportForeignUse(at, pod, 0, 0, 0, 0, NamedResources.NONE));
        server.cluster.join(Capability.withAgent(node("current"), FeatureLevel.NEWEST));
        server.submit("{\"run\":\"true\",\"held\":true}");
    }

    private static NodeSpec node(String name) {
        return NodeSpec.simulated(name, 8, "H100")
                .withRealm(Realm.REAL)
                .in("b1", "r1")
                .withIo(1_000, 10_000);
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @Test
    void everyKeyHasARow() throws IOException {
        List<String> keys =
                Stream.of(JobSubmission.class.getRecordComponents())
                        .map(one -> one.getName().replaceFirst("_$", ""))
                        .filter(key ->
                                !List.of("apiVersion", "metadata", "spec", "from").contains(key))
                        .toList();

        assertThat(rows()).extracting(Row::key).hasSameElementsAs(keys);
    }

    @Test
    void everyKeyHasAPlaceInTheReply() throws IOException {
        List<String> shown =
                rows().stream().filter(row -> !row.shown().isEmpty()).map(Row::key).toList();

        // The metadata has the name, and a schedule is a resource of its own.
        assertThat(rows().stream().map(Row::key).filter(key -> !shown.contains(key)))
                .containsOnly("name", "schedule");
    }

    /// The rows have one worker, and admission resolves a job's `split`.
    @Test
    void theReplyShowsHowWorkersUseNodes() {
        String keys = "run: work, workers: 2, gpus: 2, onePerNode: true, split: [gpus]";

        JsonNode job = post("{%s, held: true}".formatted(keys)).json().path("spec");
        JsonNode run =
                post("{%s, name: uses, schedule: '@yearly'}".formatted(keys))
                        .json()
                        .at("/spec/job");

        assertThat(job.path("onePerNode").asBoolean()).isTrue();
        assertThat(run.path("split")).extracting(JsonNode::asText).containsExactly("gpus");
    }

    @ParameterizedTest
    @MethodSource("rows")
    void eachWayToSubmit(Row row) {
        var found = new StringBuilder();
        var replies = new ArrayList<String>();
        for (String way : WAYS) {
            if (row.ways().charAt(found.length()) == '.') {
                found.append('.');
            } else {
                found.append(
                        way.equals("sbatch") ? sbatch(row, replies) : submit(row, way, replies));
            }
        }
        assertThat(found.toString()).as("%s: %s", row, replies).isEqualTo(row.ways());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void eachKindOfNode(Row row) {
        var found = new StringBuilder();
        for (String node : NODES) {
            found.append(row.nodes().charAt(found.length()) == '.' ? '.' : runOn(row, node));
        }
        assertThat(found.toString()).as("%s", row).isEqualTo(row.nodes());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void whatIsPrintedGivesTheSameWhenTheOriginalIsGone(Row row) {
        if (row.ways().charAt(WAYS.indexOf("job")) == '+') {
            assertJobSurvives(file(row, Map.of("held", "true")));
        }
        if (row.ways().charAt(WAYS.indexOf("schedule")) == '+') {
            assertSurvives(file(row, Map.of("name", "j" + ++serial, "schedule", "'@yearly'")));
        }
        if (row.ways().charAt(WAYS.indexOf("service")) == '+') {
            assertSurvives(
                    file(row, Map.of("name", "j" + ++serial, "kind", "Service", "replicas", "0")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"engineKey: none", "engineKey: MY_KEY", "models: [a], adapters: [b]"})
    void aPrintedServiceKeepsItsRoute(String route) {
        assertSurvives(
                "{kind: Service, name: j%d, replicas: 0, run: work, route: {%s}}"
                        .formatted(++serial, route));
    }

    private static void assertJobSurvives(String file) {
        JsonNode first = post(file).json();
        cancel(first.at("/metadata/id").asText());
        // With another time, it is the job of another cluster.
        Got again = post(first.toString().replaceFirst("(creationTimestamp\":\")\\d", "$10"));
        if (!first.at("/spec/privateEnv").isEmpty()) {
            assertThat(again.body()).contains("is not printed");
            return;
        }
        assertThat(again.status()).as(again.body()).isEqualTo(201);
        cancel(again.json().at("/metadata/id").asText());
        assertThat(repeated(again.json())).as(file).isEqualTo(repeated(first));
    }

    /// {@return the stored job, without what a repetition leaves out}
    private static JobSpec repeated(JsonNode job) {
        Views views = server.cluster.controller().views();
        JobSpec spec = views.anyJob(job.at("/metadata/id").asLong()).orElseThrow().spec();
        return spec.toBuilder()
                .held(false)
                .externalId(Optional.empty())
                .time(TimeRulesBuilder.builder(spec.time()).beginAt(0).build())
                .build();
    }

    /// @param file of a service or schedule
    private static void assertSurvives(String file) {
        JsonNode first = post(file).json();
        String name = first.at("/metadata/name").asText();
        String path =
                "/api/v1/%ss/%s"
                        .formatted(first.path("kind").asText().toLowerCase(Locale.ROOT), name);
        Record stored = stored(name);
        assertThat(server.send("DELETE", path, "").status()).isLessThan(300);

        Got again = post(first.toString());

        if (!first.at("/spec/job/privateEnv").isEmpty()) {
            assertThat(again.body()).contains("is not printed");
            return;
        }
        assertThat(again.status()).as(again.body()).isEqualTo(201);
        assertThat(stored(name)).as(file).isEqualTo(stored);
        server.send("DELETE", path, "");
    }

    private static Record stored(String name) {
        Views views = server.cluster.controller().views();
        return views.service(name)
                .<Record>map(Service::spec)
                .orElseGet(() ->
                        views.schedules().stream()
                                .map(ScheduleImage::spec)
                                .filter(one -> one.name().equals(name))
                                .findFirst()
                                .orElseThrow());
    }

    private static char submit(Row row, String way, List<String> replies) {
        String name = "j" + ++serial;
        Got got =
                post(
                        switch (way) {
                            case "workflow" ->
                                    "{name: flow, jobs: {step: %s}}".formatted(file(row, Map.of()));
                            case "schedule" ->
                                    file(row, Map.of("name", name, "schedule", "'@yearly'"));
                            case "service" ->
                                    file(
                                            row,
                                            Map.of(
                                                    "name",
                                                    name,
                                                    "kind",
                                                    "Service",
                                                    "replicas",
                                                    "0"));
                            default -> file(row, Map.of());
                        });
        JsonNode reply = got.json();
        replies.add(reply.path("detail").asText() + reply.path("warnings"));
        if (got.status() != 201) {
            assertThat(got.status()).as(got.body()).isBetween(400, 422);
            return '-';
        }
        assertShown(
                row,
                way,
                switch (way) {
                    case "job" -> cancel(reply.at("/metadata/id").asText());
                    case "workflow" -> cancel(reply.at("/jobs/0/id").asText());
                    default -> reply.at("/spec/job");
                });
        return reply.has("warnings") ? 'w' : '+';
    }

    @Test
    void podsIgnoreTheseKeysBelowTheirLevel() {
        JobSpec job = JobSpec.named("a").withOutput(new OutputRules("log", false));
        int level = ClusterFeature.STRICT_PODS.level();
        int needed = Capability.neededBy(job) & ~Capability.HOST_PROGRAMS.bit();

        assertThat(needed & Capability.lackedBy(Capability.withPods(node("k"), level - 1)))
                .isZero();
        assertThat(needed & Capability.lackedBy(Capability.withPods(node("k"), level))).isNotZero();
    }

    private static char sbatch(Row row, List<String> replies) {
        String script = "#!/bin/sh\n#STOKER %s='%s'\ntrue\n".formatted(row.key(), value(row));
        var question =
                new ScriptCommands.Question(
                        "ana",
                        "sbatch",
                        new TreeMap<>(),
                        List.of("--parsable", "a.sh"),
                        Optional.of(script),
                        new TreeMap<>(),
                        "/home/ana",
                        "key" + serial,
                        OptionalLong.empty());
        var answer =
                (ScriptCommands.Reply.Answer)
                        new SlurmCommands(server.cluster.controller()).answer(question);
        replies.add(answer.errors());
        if (answer.code() != 0) {
            return '-';
        }
        assertShown(row, "sbatch", cancel(answer.output().strip()));
        return answer.errors().contains("warning:") ? 'w' : '+';
    }

    private static char runOn(Row row, String node) {
        Got got = post(file(row, Map.of("image", "debian", "nodeSelector", "hostname=" + node)));
        if (got.status() == 422) {
            return '-';
        }
        long id = got.json().at("/metadata/id").asLong();
        boolean waits = got.json().path("warnings").toString().contains("too few nodes support");
        if (waits) {
            String both = "{\"nodeSelector\":{\"hostname\":[\"%s\",\"current\"]}}".formatted(node);
            assertThat(server.post(JOBS + "/" + id + "/node-selector", both).status())
                    .isEqualTo(200);
        }
        JsonNode nodes = server.untilState(id, "RUNNING").at("/status/nodes");
        cancel(Long.toString(id));
        assertThat(nodes).extracting(JsonNode::asText).containsOnly(waits ? "current" : node);
        if (waits) {
            return 'e';
        }
        return got.json().has("warnings") ? 'w' : '+';
    }

    private static void assertShown(Row row, String way, JsonNode spec) {
        if (!row.shown().isEmpty()) {
            String[] placeAndText = row.shown().split(" ");
            assertThat(spec.at(placeAndText[0]).toString())
                    .as("%s as %s", row, way)
                    .contains(placeAndText[1]);
        }
    }

    /// {@return the job's spec}
    private static JsonNode cancel(String id) {
        return server.post(JOBS + "/" + id + "/cancel", "").json().path("spec");
    }

    private static Got post(String file) {
        return server.post(JOBS, file, "Content-Type", "application/yaml");
    }

    private static String value(Row row) {
        return row.value().replace("NAME", Integer.toString(++serial));
    }

    private static String file(Row row, Map<String, String> others) {
        var keys = new TreeMap<>(others);
        if (!row.key().equals("workload")) {
            keys.put("run", "work");
        }
        if (row.key().equals("mounts")) {
            keys.put("image", "debian");
        }
        keys.put(row.key(), value(row));
        return keys.entrySet().stream()
                .map(one -> one.getKey() + ": " + one.getValue())
                .collect(Collectors.joining(", ", "{", "}"));
    }
}
