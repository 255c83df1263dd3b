package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.api.Parts;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.server.access.Identity;
import io.stoker.server.http.TestServer.Got;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Whose jobs somebody sees, reads and changes.
class JobAccessTest {

    private static final String SLEEP = "{\"workload\":\"sleep\"}";
    private static final String SECRET = "c4n4ry-0f-4d4";

    private final Door door = new Door();
    private String ada = "";
    private String ben = "";
    private String root = "";

    @BeforeEach
    void letIn() {
        root = door.let("root", AccessRole.ADMIN);
        ada = door.let("ada", AccessRole.SUBMITTER);
        ben = door.let("ben", AccessRole.SUBMITTER);
        for (String queue : new String[] {"research", "research/vision", "researchers"}) {
            assertThat(
                            door.send(
                                            root,
                                            "PUT",
                                            "/api/v1/queues/" + queue.replace("/", "%2F"),
                                            "{}")
                                    .status())
                    .isEqualTo(200);
        }
    }

    @AfterEach
    void close() {
        door.close();
    }

    private long adasJob() {
        return door.submit(
                ada,
                """
                {"name":"train","task_id":"t1","run":["train.py","--key=%1$s"],"env":{"HF_TOKEN":"%1$s"}}
                """
                        .formatted(SECRET));
    }

    @Test
    void notifyAndUploadAreHiddenFromOtherUsers() {
        String upload = "sha256:" + "ab".repeat(32);
        long job =
                door.submit(
                        ada,
                        "{\"run\":\"x\",\"notify\":{\"to\":\"%s\"},\"upload\":\"%s\"}"
                                .formatted(SECRET, upload));

        for (String path : List.of("/api/v1/jobs", "/api/v1/jobs/" + job)) {
            assertThat(door.get(ada, path).body())
                    .contains("\"to\":\"" + SECRET, "\"upload\":\"" + upload);
            assertThat(door.get(ben, path).body())
                    .contains("\"notify\":null")
                    .doesNotContain(SECRET, upload);
        }
    }

    @Test
    void aJobBelongsToWhoseTokenSubmittedIt() {
        long job = adasJob();

        assertThat(door.get(ben, "/api/v1/jobs/" + job).json().at("/spec/user").asText())
                .isEqualTo("ada");
        Got asRoot = door.post(ada, "/api/v1/jobs", "{\"run\":\"true\",\"user\":\"root\"}");
        assertThat(asRoot.status()).isEqualTo(403);
        assertThat(asRoot.body()).contains("ada cannot submit as another user");
        assertThat(
                        door.post(root, "/api/v1/jobs?user=cy", "{\"run\":\"true\"}")
                                .json()
                                .at("/spec/user")
                                .asText())
                .isEqualTo("cy");
    }

    @Test
    void anAdministratorOfAQueueSubmitsAsNobodyElse() {
        String tess = door.let("tess", AccessRole.ADMIN, "research");
        String job = "{\"name\":\"a\",\"run\":\"env\",\"queue\":\"research\"%s}";
        String asAda = ",\"user\":\"ada\"";

        assertThat(door.post(tess, "/api/v1/jobs", job.formatted(asAda)).status()).isEqualTo(403);
        String daily = job.formatted(asAda + ",\"schedule\":\"@daily\"");
        assertThat(door.send(tess, "PUT", "/api/v1/schedules/a", daily).status()).isEqualTo(403);
        Got named = door.post(tess, "/api/v1/jobs?user=ada", job.formatted(""));
        assertThat(named.json().at("/spec/user").asText()).isEqualTo("tess");
    }

    @Test
    void anAdministratorOfAQueuePausesASchedulePutThereAndDoesNotRewriteIt() {
        String tess = door.let("tess", AccessRole.ADMIN, "research");
        String path = "/api/v1/schedules/a";
        String daily =
                """
                {"name":"a","run":"%s","queue":"research","user":"ada","schedule":"@daily"}
                """;
        door.send(ada, "PUT", path, daily.formatted("train"));

        assertThat(door.post(tess, path + "/pause", "").status()).isEqualTo(200);
        assertThat(door.post(tess, path + "/resume", "").status()).isEqualTo(200);
        assertThat(door.send(tess, "PUT", path, daily.formatted("env")).status()).isEqualTo(403);
        assertThat(door.server.cluster.controller().views().schedules())
                .singleElement()
                .matches(one -> !one.spec().job().labels().containsKey(Identity.BOUND));
    }

    @Test
    void othersSeeThatAJobIsThereAndNothingOfWhatItRuns() {
        door.server.cluster.join("n1", Realm.REAL, 8);
        long job = adasJob();
        door.server.cluster.untilRunning(job);

        for (JsonNode call : door.server.get("/").json().get("endpoints")) {
            String path = call.get("path").asText();
            if (call.get("method").asText().equals("GET") && !path.equals("/api/v1/stream")) {
                String url = path.replace("{task_id}", "t1").replaceAll("\\{[^}]*}", "" + job);
                assertThat(door.get(ben, url).body()).as(url).doesNotContain(SECRET);
            }
        }
        String all = "{\"options\":{},\"words\":[\"show\",\"job\",\"%d\"]}".formatted(job);
        assertThat(door.post(ben, "/api/v1/slurm/scontrol", all).body()).doesNotContain(SECRET);
        assertThat(door.get(ada, "/api/v1/jobs/" + job).body()).contains(SECRET);
        assertThat(door.get(ada, "/api/v1/jobs").body()).contains(SECRET);
        assertThat(door.get(root, "/api/v1/jobs/" + job).body()).contains(SECRET);
        assertThat(door.get(ben, "/api/v1/jobs").json().at("/items/0/metadata/name").asText())
                .isEqualTo("train");
    }

    @Test
    void onlyItsUserAndOperatorsChangeAJobAndReadItsLogs() {
        String operator = door.let("olga", AccessRole.OPERATOR);
        long job = adasJob();

        Got no = door.post(ben, "/api/v1/jobs/" + job + "/cancel", "");
        assertThat(no.status()).isEqualTo(403);
        assertThat(no.json().get("code").asText()).isEqualTo("forbidden");
        assertThat(no.json().get("detail").asText()).contains("belongs to ada");
        assertThat(door.post(operator, "/api/v1/jobs/" + job + "/hold", "").status())
                .isEqualTo(200);
        assertThat(door.post(ada, "/api/v1/jobs/" + job + "/release", "").status()).isEqualTo(403);
        assertThat(door.send(ada, "DELETE", "/api/v1/jobs/" + job, "").status()).isEqualTo(200);
    }

    @Test
    void whatAJobPrintedIsForItsUserAndOperators() {
        door.server.cluster.join("n1", Realm.REAL, 8);
        long job = adasJob();
        door.server.cluster.logs.put(job + "/0", "0|" + SECRET + "\n");
        door.server.cluster.untilRunning(job);

        assertThat(door.get(ada, "/api/v1/jobs/" + job + "/logs").body()).contains(SECRET);
        assertThat(door.get(ada, "/api/v1/jobs/" + job + "/lines").body()).contains(SECRET);
        assertThat(door.get(ben, "/api/v1/jobs/" + job + "/logs").status()).isEqualTo(403);
        assertThat(door.get(ben, "/api/v1/jobs/" + job + "/lines").status()).isEqualTo(403);
    }

    @Test
    void eachLogOfASetIsForItsOwnUser() {
        door.server.cluster.join("n1", Realm.REAL, 8);
        long hers = adasJob();
        long his = door.submit(ben, "{\"run\":\"x\"}");
        door.server.cluster.logs.put(hers + "/0", "0|" + SECRET + "\n");
        door.server.cluster.logs.put(his + "/0", "0|mine\n");
        door.server.cluster.untilRunning(hers);
        door.server.cluster.untilRunning(his);
        String path = "/api/v1/lines?jobs=%d,%d".formatted(his, hers);

        Got first = door.get(ben, path);
        Got second = door.get(ben, path + "&cursor=" + first.json().get("cursor").asText());

        assertThat(first.body()).contains("mine").doesNotContain(SECRET);
        assertThat(second.status()).isEqualTo(403);
        assertThat(door.get(root, path).body()).contains("mine", SECRET, "\"cursor\":null");
        assertThat(door.get(door.let("cy", AccessRole.OPERATOR, "research"), path).status())
                .isEqualTo(404);
        assertThat(door.get(ben, "/api/v1/lines?follow&jobs=%d.1.0-0".formatted(hers)).status())
                .isEqualTo(403);
        assertThat(door.get(root, "/api/v1/lines?jobs=%d.1.0-7,%d.1.".formatted(his, hers)).body())
                .contains(SECRET)
                .doesNotContain("mine");
        assertThat(door.get(root, path + "&ended").body())
                .contains("\"items\":[]", "\"unfinished\":" + his);
        for (String bad :
                List.of(
                        "jobs=1.1",
                        "jobs=1.1.x",
                        "jobs=1.9.",
                        "jobs=",
                        "jobs=a",
                        "jobs=1&tasks=x",
                        "jobs=1&cursor=x")) {
            assertThat(door.get(root, "/api/v1/lines?" + bad).status()).as(bad).isEqualTo(400);
        }
    }

    @Test
    void csvHasAWorkersMessageOnlyForWhoMayReadTheJob() {
        door.server.cluster.join("n1", Realm.REAL, 8);
        long job = door.submit(ada, "{\"name\":\"train\",\"run\":\"x\",\"retries\":0}");
        door.server.cluster.untilRunning(job);
        long epoch =
                door.server
                        .cluster
                        .controller()
                        .views()
                        .job(job)
                        .orElseThrow()
                        .attempts()
                        .getLast()
                        .epoch();
        var exit = new WorkerExit(1, Cause.USER_ERROR, SECRET);
        door.server.cluster.ask(at -> new Command.ReportWorkerExited(at, job, epoch, 0, exit));
        UnaryOperator<String> csv =
                token ->
                        door.server
                                .get(
                                        "/api/v1/jobs",
                                        "Authorization",
                                        "Bearer " + token,
                                        "Accept",
                                        Parts.CSV)
                                .body();

        assertThat(csv.apply(ada)).contains(",train,default,ada,", SECRET);
        assertThat(csv.apply(ben)).contains(",train,default,ada,").doesNotContain(SECRET);
    }

    @Test
    void whoIsBoundToAQueueKnowsOfNoOther() {
        String bound = door.let("cy", AccessRole.OPERATOR, "research");
        long below = door.submit(root, "{\"run\":\"true\",\"queue\":\"research/vision\"}");
        long beside = door.submit(root, "{\"run\":\"true\",\"queue\":\"researchers\"}");

        assertThat(door.get(bound, "/api/v1/jobs").json().at("/metadata/total").asInt())
                .isEqualTo(1);
        assertThat(door.get(bound, "/api/v1/jobs/" + below).status()).isEqualTo(200);
        assertThat(door.get(bound, "/api/v1/jobs/" + beside).status()).isEqualTo(404);
        assertThat(door.post(bound, "/api/v1/jobs/" + beside + "/cancel", "").status())
                .isEqualTo(404);
        assertThat(door.get(bound, "/api/v1/events").body()).doesNotContain("researchers");
        assertThat(door.post(bound, "/api/v1/jobs", "{\"run\":\"true\"}").status()).isEqualTo(403);
        assertThat(door.post(bound, "/api/v1/jobs/" + below + "/cancel", "").status())
                .isEqualTo(200);
        assertThat(door.post(bound, "/api/v1/queues/research/pause", "").status()).isEqualTo(200);
        assertThat(door.post(bound, "/api/v1/queues/researchers/pause", "").status())
                .isEqualTo(404);
    }

    @Test
    void oneKeyOfTwoUsersMakesTwoJobs() {
        String[] first = {"Authorization", "Bearer " + ada, "Idempotency-Key", "k"};
        String[] other = {"Authorization", "Bearer " + ben, "Idempotency-Key", "k"};

        long one = door.server.post("/submit", SLEEP, first).json().get("job_id").asLong();
        long again = door.server.post("/submit", SLEEP, first).json().get("job_id").asLong();
        long two = door.server.post("/submit", SLEEP, other).json().get("job_id").asLong();

        assertThat(again).isEqualTo(one);
        assertThat(two).isNotEqualTo(one);
        assertThat(
                        door.server
                                .post("/submit", "{\"workload\":\"sleep\",\"size\":9}", first)
                                .status())
                .isEqualTo(422);
    }

    @Test
    void nobodySignalsTheJobOfAnother() {
        door.server.cluster.join("n1", Realm.REAL, 8);
        long job = door.submit(ada, "{\"run\":\"true\",\"launcher\":\"batch\"}");
        door.server.cluster.untilRunning(job);
        String signal = "{\"options\":{\"signal\":\"USR1\"},\"words\":[\"%d\"]}".formatted(job);

        assertThat(door.post(ben, "/api/v1/slurm/scancel?user=ada", signal).body())
                .containsAnyOf("denied", "forbidden");
        assertThat(door.post(ada, "/api/v1/slurm/scancel?user=ada", signal).body())
                .doesNotContain("denied", "forbidden");
    }
}
