package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.ChangeJobs;
import io.stoker.server.TestWaits;
import io.stoker.server.access.AccessConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Many jobs are read by one request, and changed by one entry of the journal.
class JobSetsTest {

    /// Its tasks wait, so the scheduler adds no entries.
    private static String array(int tasks) {
        return "{\"run\":\"x\",\"user\":\"ada\",\"array\":\"1-%d\",\"time\":{\"begin\":\"2999-01-01T00:00:00Z\"}}"
                .formatted(tasks);
    }

    private static String tasks(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(index -> "\"1_" + index + "\"")
                .collect(Collectors.joining(",", "{\"jobs\":[", "]}"));
    }

    private static long entries(TestServer server, Runnable action) {
        long before = server.cluster.controller().views().index();
        action.run();
        return server.cluster.controller().views().index() - before;
    }

    private static List<String> codes(TestServer.Got got) {
        assertThat(got.status()).as(got.body()).isEqualTo(200);
        return got.json()
                .get("items")
                .valueStream()
                .map(item -> item.at("/problem/code").asText("ok"))
                .toList();
    }

    private static String heldBy(TestServer server, String job) {
        return server.get("/api/v1/jobs/" + job).json().at("/status/heldBy").asText("");
    }

    @Test
    void theLargestSetIsOneEntryAndALargerOneIsRefused() {
        try (var server = new TestServer()) {
            int most = ChangeJobs.MAX_JOBS;
            server.submit(array(most + 1));

            TestServer.Got tooMany = server.post("/api/v1/jobs/cancel", tasks(1, most + 1));
            assertThat(tooMany.json().get("detail").asText())
                    .contains("jobs: expected 1 to 10000 jobs, found 10001");
            assertThat(server.post("/api/v1/jobs/hold", "{}").json().get("detail").asText())
                    .contains("jobs", "expected a list");

            assertThat(
                            entries(
                                    server,
                                    () ->
                                            assertThat(
                                                            codes(
                                                                    server.post(
                                                                            "/api/v1/jobs/cancel",
                                                                            tasks(1, most))))
                                                    .hasSize(most)
                                                    .containsOnly("ok")))
                    .isOne();
            assertThat(server.get("/api/v1/jobs/1").json().at("/status/tasks/cancelled").asInt())
                    .isEqualTo(most);
        }
    }

    @Test
    void theLastTasksEndTheirArray() {
        try (var server = new TestServer()) {
            server.submit(array(3));

            server.post("/api/v1/jobs/cancel", tasks(1, 3));

            assertThat(server.get("/api/v1/jobs/1").json().at("/status/state").asText())
                    .isEqualTo("CANCELLED");
        }
    }

    @Test
    void noTaskStartsOnTheGpuOfACancelledOne() {
        try (var server = new TestServer()) {
            server.cluster.join("n00", Realm.REAL, 1);
            server.submit("{\"run\":\"x\",\"gpus\":1,\"array\":\"1-51\"}");
            server.untilState(2, "RUNNING");

            server.post("/api/v1/jobs/cancel", tasks(1, 50));

            server.untilState(52, "RUNNING");
            assertThat(
                            server.get("/api/v1/jobs/1/tasks")
                                    .json()
                                    .get("items")
                                    .valueStream()
                                    .filter(task -> task.get("attempt").asInt() > 0)
                                    .map(task -> task.get("name").asText()))
                    .containsExactly("1_1", "1_51");
        }
    }

    private static String with(String jobs, String fields) {
        return jobs.replace("]}", "]," + fields + "}");
    }

    private static List<String> values(TestServer server, String jobs, String pointer) {
        return server.get("/api/v1/job-set?jobs=" + jobs)
                .json()
                .get("items")
                .valueStream()
                .map(job -> job.at(pointer).asText())
                .toList();
    }

    @Test
    void anUpdateIsOneEntryWithEachJobsOwnLimit() {
        try (var server = new TestServer()) {
            server.submit(array(3));
            server.post("/api/v1/jobs/1_1/update", "{\"time\":\"1m\"}");
            server.post("/api/v1/jobs/1_3/update", "{\"time\":\"2m\"}");

            long entries =
                    entries(
                            server,
                            () ->
                                    assertThat(
                                                    codes(
                                                            server.post(
                                                                    "/api/v1/jobs/update",
                                                                    with(
                                                                            tasks(1, 3),
                                                                            "\"time\":\"+1m\""))))
                                            .containsExactly("ok", "invalid_field", "ok"));

            assertThat(entries).isOne();
            assertThat(values(server, "1_3,99,1_2,2", "/spec/time/limitSeconds"))
                    .containsExactly("180.0", "null", "120.0");
            assertThat(
                            server.get("/api/v1/job-set?jobs=1" + ",1".repeat(200))
                                    .json()
                                    .get("detail")
                                    .asText())
                    .contains("expected 1 to 200 ids");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    scale         | "workers":2                | /spec/elastic/wanted | 2
                    node-selector | "nodeSelector":"!slow"     | /spec/nodeSelector   | !slow
                    dependencies  | "dependencies":"afterok:4" | /spec/dependencies   | afterok:4
                    """)
    void anEditIsOneEntryAndSparesOtherUsersJobs(
            String verb, String field, String pointer, String value) {
        try (var door = new Door()) {
            String ada = door.let("ada", AccessRole.SUBMITTER);
            String bo = door.let("bo", AccessRole.SUBMITTER);
            door.server.cluster.join("n00", Realm.REAL, 2);
            for (String user : List.of(ada, bo, ada, ada)) {
                door.submit(
                        user, "{\"run\":\"x\",\"held\":true,\"elastic\":{\"min\":1,\"max\":2}}");
            }
            String body = with("{\"jobs\":[1,2,3,9]}", field);

            long entries =
                    entries(
                            door.server,
                            () ->
                                    assertThat(codes(door.post(ada, "/api/v1/jobs/" + verb, body)))
                                            .containsExactly(
                                                    "ok", "forbidden", "ok", "unknown_job"));

            assertThat(entries).isOne();
            assertThat(
                            door.get(ada, "/api/v1/job-set?jobs=1,2,3")
                                    .json()
                                    .get("items")
                                    .valueStream()
                                    .map(job -> job.at(pointer).asText().equals(value)))
                    .containsExactly(true, false, true);
        }
    }

    @Test
    void aLongSelectorFitsFewerJobs() {
        try (var server = new TestServer()) {
            String selector =
                    "\"nodeSelector\":\"hostname=%s\""
                            .formatted(
                                    IntStream.range(0, 200)
                                            .mapToObj(n -> "n" + n)
                                            .collect(Collectors.joining("|")));

            assertThat(
                            server.post(
                                            "/api/v1/jobs/node-selector",
                                            with(tasks(1, 10_000), selector))
                                    .json()
                                    .get("detail")
                                    .asText())
                    .contains("jobs for a selector of", "found 10000");
        }
    }

    @Test
    void aRequeueOfEndedJobsIsOneEntry() {
        try (var server = new TestServer()) {
            for (int i = 0; i < 3; i++) {
                server.submit("{\"run\":\"x\",\"time\":{\"begin\":\"2999-01-01T00:00:00Z\"}}");
            }
            server.post("/api/v1/jobs/cancel", "{\"jobs\":[1,3]}");
            String all = "{\"jobs\":[1,2,3,4]}";
            assertThat(
                            server.post("/api/v1/jobs/requeue", with(all, "\"ifRunning\":true"))
                                    .json()
                                    .at("/items/2/warnings/0")
                                    .asText())
                    .isEqualTo("job 3 has ended, and was not requeued");

            long entries =
                    entries(
                            server,
                            () ->
                                    assertThat(codes(server.post("/api/v1/jobs/requeue", all)))
                                            .containsExactly(
                                                    "ok", "nothing_to_do", "ok", "unknown_job"));

            assertThat(entries).isOne();
            assertThat(values(server, "1,2,3", "/status/state")).containsOnly("PENDING");
        }
    }

    @Test
    void aRequeueRestartsRunningTasksAndReopensEndedOnesOfARunningArray() {
        try (var server = new TestServer()) {
            server.cluster.join("n00", Realm.REAL, 4);
            server.submit("{\"run\":\"x\",\"gpus\":1,\"array\":\"1-2\"}");
            server.submit("{\"run\":\"x\",\"gpus\":1}");
            List.of(2, 3, 4).forEach(id -> server.untilState(id, "RUNNING"));
            server.post("/api/v1/jobs/1_2/cancel", "");

            assertThat(codes(server.post("/api/v1/jobs/requeue", "{\"jobs\":[1,4]}")))
                    .containsExactly("ok", "ok");

            List.of(2, 3, 4).forEach(id -> server.untilState(id, "RUNNING"));
            assertThat(values(server, "2,3,4", "/status/attempt")).containsExactly("2", "2", "2");
        }
    }

    @Test
    void stepsThatAreRequeuedTogetherKeepTheirOrder() {
        try (var server = new TestServer()) {
            server.post(
                    "/api/v1/jobs",
                    """
                    {"name":"w","jobs":{"a":{"run":"x"},"b":{"run":"x","needs":["a"]}}}\
                    """);
            server.post("/api/v1/jobs/1/cancel", "");

            assertThat(codes(server.post("/api/v1/jobs/requeue", "{\"jobs\":[1,2]}")))
                    .containsExactly("ok", "ok");

            assertThat(values(server, "1,2", "/spec/dependencies"))
                    .containsExactly("null", "afterok:1");
            assertThat(
                            server.get("/api/v1/workflows/w1")
                                    .json()
                                    .get("jobs")
                                    .findValuesAsText("state"))
                    .containsExactly("PENDING", "PENDING");
        }
    }

    @Test
    void eachJobIsCheckedRefusedAndAuditedAlone(@TempDir Path audit) {
        try (var door = new Door(AccessConfig.TOKENS.withAudit(audit))) {
            String root = door.let("root", AccessRole.ADMIN);
            String ada = door.let("ada", AccessRole.SUBMITTER);
            door.submit(ada, array(4));
            long other = door.submit(root, "{\"run\":\"x\",\"held\":true}");
            door.post(ada, "/api/v1/jobs/hold", tasks(1, 2));
            door.post(root, "/api/v1/jobs/1_3/hold", "");

            TestServer.Got got =
                    door.post(
                            ada,
                            "/api/v1/jobs/release",
                            "{\"jobs\":[\"1_1\",%d,\"1_3\",\"1_4\",\"1_9\",\"x\",\"1_2\"]}"
                                    .formatted(other));

            assertThat(codes(got))
                    .containsExactly(
                            "ok",
                            "forbidden",
                            "forbidden",
                            "nothing_to_do",
                            "unknown_job",
                            "unknown_job",
                            "ok");
            assertThat(door.get(ada, "/api/v1/jobs/1_3").json().at("/status/heldBy").asText())
                    .isEqualTo("root");
            assertThat(door.get(ada, "/api/v1/jobs/1_2").json().at("/status/heldBy").isNull())
                    .isTrue();
            assertThat(
                            door.get(root, "/api/v1/audit")
                                    .json()
                                    .get("items")
                                    .valueStream()
                                    .map(line ->
                                            line.get("what").asText() + " " + line.get("outcome")))
                    .containsSequence(
                            "POST /api/v1/jobs/release 200",
                            "POST /api/v1/jobs/1_1/release 200",
                            "POST /api/v1/jobs/6/release 403",
                            "POST /api/v1/jobs/1_3/release 403",
                            "POST /api/v1/jobs/1_4/release 409",
                            "POST /api/v1/jobs/1_9/release 404",
                            "POST /api/v1/jobs/x/release 404",
                            "POST /api/v1/jobs/1_2/release 200");
        }
    }

    /// `kind` has no column, so a list that names it is made of whole jobs.
    @Test
    void eachFieldOfAListIsThatOfTheWholeJobForEveryReader() {
        try (var door = new Door()) {
            String ada = door.let("ada", AccessRole.SUBMITTER);
            door.server.cluster.join("n00", Realm.REAL, 2);
            door.submit(
                    ada,
                    "{\"run\":\"x\",\"gpus\":1,\"matrix\":{\"RATE\":[1,2,3]},\"time\":{\"limit\":\"1h\"}}");
            long held = door.submit(ada, "{\"run\":\"x\",\"held\":true}");
            long ended = door.submit(ada, "{\"run\":\"x\",\"held\":true}");
            door.post(ada, "/api/v1/jobs/%d/cancel".formatted(ended), "{\"reason\":\"private\"}");
            TestWaits.await()
                    .until(() ->
                            door.get(ada, "/api/v1/jobs?state=RUNNING").json().get("items").size()
                                    == 3);
            JsonNode job = door.get(ada, "/api/v1/jobs/" + held).json();
            List<String> paths =
                    Stream.of("metadata", "spec", "spec.time", "status")
                            .flatMap(part ->
                                    job.at("/" + part.replace('.', '/'))
                                            .propertyStream()
                                            .map(one -> part + "." + one.getKey()))
                            // These change from one request to the next.
                            .filter(path ->
                                    !path.matches(
                                            "status.(.*Seconds|cost|estimate|decision)|.*resourceVersion"))
                            .toList();

            for (String reader : List.of(ada, door.let("bo", AccessRole.SUBMITTER))) {
                assertThat(paths)
                        .hasSizeGreaterThan(50)
                        .allSatisfy(path -> {
                            JsonNode whole =
                                    door.get(reader, "/api/v1/jobs?fields=kind," + path)
                                            .json()
                                            .get("items");
                            whole.forEach(item -> ((ObjectNode) item).remove("kind"));
                            assertThat(
                                            door.get(reader, "/api/v1/jobs?fields=" + path)
                                                    .json()
                                                    .get("items"))
                                    .as(path)
                                    .isEqualTo(whole);
                        });
            }
        }
    }

    @Test
    void aJobOfAnotherQueueStaysUnknown() {
        try (var door = new Door()) {
            String root = door.let("root", AccessRole.ADMIN);
            door.send(root, "PUT", "/api/v1/queues/nlp", "{}");
            door.submit(root, "{\"run\":\"x\",\"name\":\"secret\",\"held\":true}");

            TestServer.Got got =
                    door.post(
                            door.let("bo", AccessRole.OPERATOR, "nlp"),
                            "/api/v1/jobs/cancel",
                            "{\"jobs\":[1]}");

            assertThat(codes(got)).containsExactly("unknown_job");
            assertThat(got.body()).doesNotContain("secret", "PENDING");
        }
    }

    @Test
    void beforeTheUpgradeEachJobIsAnEntry() {
        try (var server = new TestServer(TestCluster.beforeUpgrade())) {
            server.submit(array(5));
            server.post("/api/v1/jobs/1_2/hold", "");

            assertThat(
                            entries(
                                    server,
                                    () ->
                                            assertThat(
                                                            codes(
                                                                    server.post(
                                                                            "/api/v1/jobs/hold",
                                                                            tasks(1, 3))))
                                                    .containsExactly("ok", "nothing_to_do", "ok")))
                    .isEqualTo(3);
            assertThat(heldBy(server, "1_3")).isNotEmpty();
        }
    }

    @Test
    void eachOfSlurmsCommandsIsOneEntry() {
        try (var door = new Door()) {
            String ada = door.let("ada", AccessRole.SUBMITTER);
            door.submit(ada, array(40));

            for (String line :
                    List.of(
                            "scontrol hold 1_[1-20]",
                            "scontrol release 1_[1-9] 1_30",
                            "scontrol update JobId=1_[1-20] TimeLimit=10",
                            "scontrol update JobId=1_[1-20] Nice=5",
                            "scancel 1_[1-5],1_7")) {
                assertThat(
                                entries(
                                        door.server,
                                        () ->
                                                assertThat(
                                                                slurm(door, ada, line)
                                                                        .get("errors")
                                                                        .asText())
                                                        .isEmpty()))
                        .as(line)
                        .isOne();
            }

            assertThat(slurm(door, ada, "scontrol hold 1_[5-6] 99").get("errors").asText())
                    .isEqualTo(
                            "Job has already finished for job 1_[5-6]\nInvalid job id specified for job 99\n");
            assertThat(door.get(ada, "/api/v1/jobs/1_6").json().at("/status/heldBy").asText())
                    .isEqualTo("ada");
            assertThat(door.get(ada, "/api/v1/jobs/1").json().at("/status/tasks/cancelled").asInt())
                    .isEqualTo(6);
        }
    }

    private static JsonNode slurm(Door door, String token, String line) {
        String[] words = line.split(" ", 2);
        return door.post(
                        token,
                        "/api/v1/slurm/" + words[0],
                        "{\"words\":[\"%s\"]}".formatted(words[1].replace(" ", "\",\"")))
                .json();
    }
}
