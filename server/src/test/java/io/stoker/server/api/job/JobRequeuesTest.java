package io.stoker.server.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.image.JobImage;
import io.stoker.server.http.Asking;
import io.stoker.server.http.TestServer;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobRequeuesTest {
    private static final String ARRAY =
            "{\"run\":\"x\",\"gpus\":1,\"retries\":0,\"array\":\"0-1\"}";

    private final TestServer server = new TestServer();

    @BeforeEach
    void open() {
        server.cluster.join("n1", Realm.REAL, 1);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private int post(long job, String action) {
        return server.post("/api/v1/jobs/" + job + "/" + action, "").status();
    }

    private int runningAttempt(long job) {
        return server.untilState(job, "RUNNING").at("/status/attempt").asInt();
    }

    private void fail(long job) {
        server.cluster.exit(job, 0, 7);
        server.untilState(job, "FAILED");
    }

    @Test
    void reopensAJobThatEndsDuringTheRequest() {
        long id = server.submit("{\"run\":\"x\",\"gpus\":1,\"retries\":0}");
        server.untilState(id, "RUNNING");
        JobImage read = server.cluster.controller().views().job(id).orElseThrow();
        fail(id);

        new JobRequeues(new Asking(server.cluster.controller()), Optional.empty())
                .requeue(read, "ada", new JobRequeues.Wanted("", ResumeChoice.DEFAULT, false));

        assertThat(runningAttempt(id)).isEqualTo(2);
    }

    @Test
    void namesTheOneCheckpointAndTheForgottenTasksOfALargeArray() {
        long array = server.submit(ARRAY.replace("0-1", "1-10050"));
        long holder = array + 1;
        server.untilState(holder, "RUNNING");
        server.post("/api/v1/nodes/n1/drain", "{\"reason\":\"repair\"}");
        server.cluster.hear(holder, 4, CheckpointReport.saved(4, "/c/4", 10, 500));
        cancel(array + 2, array + 100);
        fail(holder);
        cancel(array + 101, array + 10_049);

        JsonNode found = server.get("/api/v1/jobs?resumable=true&limit=1&array=" + array).json();
        JsonNode reply =
                server.post("/api/v1/jobs/" + array + "/requeue", "{\"restart\":true}").json();

        assertThat(found.at("/items/0/metadata/id").asLong()).isEqualTo(holder);
        assertThat(reply.at("/warnings/0").asText()).contains("job " + holder, "step 4 in /c/4");
        assertThat(reply.at("/warnings/1").asText()).startsWith("49 tasks");
        assertThat(reply.at("/status/tasks/pending").asInt()).isEqualTo(10_001);
    }

    private void cancel(long first, long last) {
        for (long from = first; from <= last; from += 1_000) {
            LongStream.rangeClosed(from, Math.min(last, from + 999))
                    .mapToObj(id ->
                            server.cluster
                                    .controller()
                                    .propose(at -> new Command.CancelJob(at, id, "ada", "")))
                    .toList()
                    .getLast()
                    .join();
        }
    }

    @Test
    void aFailedTaskKeepsItsCheckpointButNotUnderScontrolsCommand() {
        long array = server.submit(ARRAY.replace("0-1", "0-0"));
        long task = array + 1;
        server.untilState(task, "RUNNING");
        server.cluster.hear(task, 4, CheckpointReport.saved(4, "/c/4", 10, 500));
        fail(task);

        JsonNode reply = server.post("/api/v1/jobs/" + array + "/requeue", "").json();

        assertThat(reply.at("/warnings")).isEmpty();
        assertThat(server.untilState(task, "RUNNING").at("/status/checkpoint/step").asInt())
                .isEqualTo(4);
        fail(task);
        server.cluster
                .controller()
                .propose(at ->
                        new Command.ReopenJob(at, task, false, "ada", false, ResumeChoice.DEFAULT))
                .join();
        assertThat(server.untilState(task, "RUNNING").at("/status/checkpoint/step").isNumber())
                .isFalse();
    }

    @Test
    void restartsAnArrayWithoutFailedTasks() {
        long array = server.submit(ARRAY);
        server.untilState(array + 1, "RUNNING");
        post(array + 2, "hold");

        assertThat(post(array, "requeue")).isEqualTo(200);

        assertThat(runningAttempt(array + 1)).isEqualTo(2);
    }

    @Test
    void reopensTheFailedTasksOfAnArrayInWhichNoneRuns() {
        long array = server.submit(ARRAY);
        server.untilState(array + 1, "RUNNING");
        server.post("/api/v1/nodes/n1/drain", "{\"reason\":\"repair\"}");
        fail(array + 1);

        assertThat(post(array, "requeue")).isEqualTo(200);

        server.untilState(array + 1, "PENDING");
        assertThat(post(array, "requeue")).as("all tasks wait").isEqualTo(409);
    }
}
