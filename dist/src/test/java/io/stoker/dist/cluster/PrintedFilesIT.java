package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.dist.Shell;
import io.stoker.testing.Seeds;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What `-o yaml` prints of a job, service or schedule can be submitted.
@Timeout(240)
class PrintedFilesIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long SEED = Long.getLong(Seeds.PROPERTY, 1);
    private static final int MIXES = 40;
    private static final List<String> MORE_OF_JOBS =
            List.of(
                    "gpus: {count: 1, memory: 1GiB}, cpus: 0.5",
                    "time: {limit: 90m, expected: 1500ms}",
                    "retries: {window: 1h, backoff: {first: 2s}, rules: [{cause: outOfMemory, action: avoidnode}]}",
                    "workers: 4, topology: {segment: 2, preferred: rack, apart: {key: a}}",
                    "checkpoint: {resumes: true, every: 5m, path: /c, lead: 1m}",
                    "launcher: mpi, workers: 2",
                    "env: {N: '007', T: 'true', E: '', L: \"a\\nb\"}");
    private static final List<String> OF_SERVICES =
            List.of(
                    "readiness: {http: /ready, period: 1500ms, failures: 9}",
                    "liveness: {http: /alive, timeout: 3s}",
                    "route: {retries: 2, rateLimit: 100/m, models: [big], maxBody: 3MiB, paths: [/v1], sessionHeader: none}",
                    "route: {balance: round-robin, burst: 5, queueTimeout: 2s, origins: ['https://a.example']}",
                    "rollout: {surge: 0, minReady: 0, timeout: 1m, canary: 10}",
                    "replicas: {min: 0, max: 3, target: {rate: 90/m}, idle: 1m}",
                    "replicas: {min: 0, max: 2, target: {metric: waiting, value: 2.5}, forecast: false}",
                    "drain: 0, spread: false");

    @TempDir private static Path folder;
    private static TwoNodes cluster;
    private static int names;

    @BeforeAll
    static void start() throws IOException {
        cluster = TwoNodes.start(Files.createDirectory(folder.resolve("data")));
        stoker("", "submit", "--wait", "--", "true");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Shell.Ran run(String input, String... words) {
        return new Shell(folder)
                .set("STOKER_SERVER", cluster.url())
                .set("USER", "ada")
                .typing(input)
                .run(words);
    }

    private static String stoker(String input, String... words) {
        Shell.Ran ran = run(input, words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    /// {@return the object that is made, or the error}
    private static ObjectNode submit(String file, String... options) throws IOException {
        String[] words =
                Stream.concat(Stream.of("submit", "-", "-o", "json"), Stream.of(options))
                        .toArray(String[]::new);
        return (ObjectNode) JSON.readTree(run(file, words).out());
    }

    /// {@return each key that this way of submitting takes, and then seeded mixes of them}
    ///
    /// @param way a column of the ways in `job-keys.txt`
    private static List<String> keys(int way, List<String> more) throws IOException {
        List<String> rows = new ArrayList<>(more);
        Files.readAllLines(Path.of("../server/src/test/resources/job-keys.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("; "))
                .filter(cells ->
                        cells[3].charAt(way) == '+' || cells[0].matches("secrets|elastic|notify"))
                .filter(cells -> !cells[0].matches("name|held|schedule|task_id|begin|user|upload"))
                .forEach(cells ->
                        rows.add(
                                cells[0]
                                        + ": "
                                        + cells[1]
                                        + (cells[0].equals("mounts") ? ", image: debian" : "")));
        var random = new Random(SEED);
        List<String> all = new ArrayList<>(rows);
        for (int i = 0; i < MIXES; i++) {
            all.add(String.join(", ", random.ints(4, 0, rows.size()).mapToObj(rows::get).toList()));
        }
        return all.stream()
                .map(keys ->
                        keys.matches("(.*, )?(run|workload): [^]]*") ? keys : keys + ", run: work")
                .toList();
    }

    /// {@return its `spec`, or the error} A hold is not repeated, and a dry run has no `inputs`.
    private static JsonNode spec(ObjectNode printed) {
        return printed.get("spec") instanceof ObjectNode spec
                ? spec.deepCopy().without(List.of("held", "inputs"))
                : printed;
    }

    private static boolean hasPrivateValues(JsonNode printed) {
        return !printed.findValue("privateEnv").isEmpty();
    }

    @Test
    void aJobGivesTheSameJobAgain() throws IOException {
        var softly = new SoftAssertions();
        List<ObjectNode> jobs = new ArrayList<>();
        for (String keys : keys(0, MORE_OF_JOBS)) {
            ObjectNode job = submit("{held: true, " + keys + "}");
            if (!job.has("spec")) {
                continue;
            }
            String yaml = stoker("", "job", job.at("/metadata/id").asText(), "-o", "yaml");
            ObjectNode again = submit(yaml, "--dry-run");
            softly.assertThat(spec(again)).as(keys).isEqualTo(spec(job));
            softly.assertThat(again.at("/metadata/labels"))
                    .as(keys)
                    .isEqualTo(job.at("/metadata/labels"));
            if (!hasPrivateValues(job) && job.at("/spec/inputs").isEmpty()) {
                String foreign = yaml.replace("creationTimestamp: \"2", "creationTimestamp: \"1");
                softly.assertThat(spec(submit(foreign, "--dry-run")))
                        .as("elsewhere: " + keys)
                        .isEqualTo(spec(job));
                jobs.add(job);
            }
        }
        // The file of one job, edited until it describes another.
        var random = new Random(SEED);
        for (ObjectNode job : jobs) {
            ObjectNode other = jobs.get(random.nextInt(jobs.size()));
            // The `run` of a job with `map` cannot be changed alone.
            if (!other.at("/spec/workload").toString().contains("stoker-map")) {
                ObjectNode edited = other.deepCopy().set("spec", job.get("spec"));
                ((ObjectNode) edited.get("metadata")).set("labels", job.at("/metadata/labels"));
                softly.assertThat(spec(submit(edited.toString(), "--dry-run")))
                        .as("job %s as %s", other.at("/metadata/id"), job.at("/metadata/id"))
                        .isEqualTo(spec(job));
            }
        }
        softly.assertAll();
        assertThat(jobs).hasSizeGreaterThan(70);
    }

    @Test
    void aServiceStaysAsItIs() throws IOException {
        List<String> more = new ArrayList<>(OF_SERVICES);
        more.add("privateEnv: [A], env: {A: b}");
        stays(
                "service",
                keys(3, more).stream()
                        .map(keys ->
                                "kind: Service, "
                                        + keys
                                        + (keys.contains("replicas:") ? "" : ", replicas: 0"))
                        .toList());
    }

    @Test
    void aScheduleStaysAsItIs() throws IOException {
        stays(
                "schedule",
                keys(2, MORE_OF_JOBS).stream()
                        .map(keys ->
                                "schedule: {cron: '@yearly', zone: Asia/Tokyo, overlap: queue, paused: true}, "
                                        + keys)
                        .toList());
    }

    private static void stays(String kind, List<String> files) throws IOException {
        var softly = new SoftAssertions();
        int made = 0;
        for (String keys : files) {
            String name = "n" + names++;

            ObjectNode first = submit("{name: %s, %s}".formatted(name, keys));
            if (!first.has("spec")) {
                continue;
            }
            made++;
            String yaml = stoker("", kind, "show", name, "-o", "yaml");
            ObjectNode again = submit(yaml);
            softly.assertThat(spec(again)).as(keys).isEqualTo(spec(first));
            softly.assertThat(again.at("/status/revisions").size())
                    .as(keys)
                    .isEqualTo(first.at("/status/revisions").size());
            stoker("", kind, "delete", name);
            if (!hasPrivateValues(first)) {
                softly.assertThat(spec(submit(yaml))).as("deleted: " + keys).isEqualTo(spec(first));
                run("", kind, "delete", name);
            }
        }
        softly.assertAll();
        assertThat(made).isGreaterThan(50);
    }

    @Test
    void optionsAndEditsChangeAJobThatKeepsItsPrivateValues() throws IOException {
        ObjectNode first =
                submit(
                        "{gpus: 1, run: 'echo $LR $WD $HIDDEN', env: {LR: 1, WD: 5, HIDDEN: x}, privateEnv: [HIDDEN]}",
                        "--wait");
        String yaml = stoker("", "job", first.at("/metadata/id").asText(), "-o", "yaml");

        ObjectNode second =
                submit(
                        yaml.replace("WD: \"5\"", "WD: 6"),
                        "-e",
                        "LR=2",
                        "--gpus",
                        "2",
                        "-t",
                        "1h",
                        "-n",
                        "next",
                        "--wait");

        assertThat(stoker("", "logs", "next")).isEqualTo("2 6 x\n");
        assertThat(second.at("/spec/gpus/count").asInt()).isEqualTo(2);
        assertThat(second.at("/spec/time/limitSeconds").asInt()).isEqualTo(3600);
        assertThat(submit(yaml.replace("  workers: 1", "  wokrers: 1")).path("detail").asText())
                .contains("wokrers", "workers");
        assertThat(
                        submit(yaml.replace("creationTimestamp: \"2", "creationTimestamp: \"1"))
                                .path("detail")
                                .asText())
                .contains("HIDDEN");
    }

    @Test
    void aJobOfAnotherClusterNamesItsInputsAgain() throws IOException {
        ObjectNode first = submit("{run: 'true', held: true, dependencies: 'afterok:1'}");
        ((ObjectNode) first.get("metadata")).remove("id");

        assertThat(submit(first.toString()).path("detail").asText()).contains("--dependency");
        assertThat(submit(first.toString(), "--dependency", "afterok:1").at("/spec/inputs"))
                .hasToString("[1]");
    }

    @Test
    void anEditedServiceGetsARevisionOnlyForItsReplicas() throws IOException, InterruptedException {
        submit("{kind: Service, name: chat, replicas: 0, run: serve, labels: {team: a}}");
        String yaml =
                stoker("", "service", "chat", "-o", "yaml")
                        .replace("queueSize: 1000", "queueSize: 7");

        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest put =
                    HttpRequest.newBuilder(URI.create(cluster.url() + "/api/v1/services/chat"))
                            .header("Content-Type", "application/yaml")
                            .PUT(HttpRequest.BodyPublishers.ofString(yaml))
                            .build();
            JsonNode routed =
                    JSON.readTree(http.send(put, HttpResponse.BodyHandlers.ofString()).body());
            assertThat(routed.at("/spec/route/queueSize").asInt())
                    .as(routed.toString())
                    .isEqualTo(7);
            assertThat(routed.at("/status/revision").asInt()).isEqualTo(1);
        }
        ObjectNode changed = submit(yaml, "-e", "A=1");
        assertThat(changed.at("/spec/job/env/A").asText()).as(changed.toString()).isEqualTo("1");
        assertThat(changed.at("/status/revision").asInt()).isEqualTo(2);
    }

    @Test
    void aScheduledWorkflowKeepsItsSteps() throws IOException {
        ObjectNode first =
                submit(
                        "{name: flow, schedule: '@yearly', jobs: [{name: a, run: x}, {name: b, run: y, needs: [a]}]}");
        String yaml = stoker("", "schedule", "flow", "-o", "yaml");

        assertThat(spec(submit(yaml))).isEqualTo(spec(first));
        assertThat(
                        submit(yaml.replace("paused: false", "paused: true"))
                                .at("/spec/paused")
                                .asBoolean())
                .isTrue();
        assertThat(submit(yaml, "-e", "A=1").path("detail").asText()).contains("own file");
        assertThat(submit(yaml.replace("name: b", "name: c")).path("detail").asText())
                .contains("own file");
        assertThat(run(yaml, "submit", "-", "--wait").err()).contains("nothing to wait for");
    }
}
