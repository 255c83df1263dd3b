package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.capacity.Realm;
import io.stoker.server.http.TestServer.Got;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What no scheduler could do is refused where it is asked for, with the field, what was found and
/// what would do instead. One node with 2 GPUs of type H100, none of them in MIG mode.
class RefusalsTest {

    private static TestServer server;

    @BeforeAll
    static void open() {
        server = new TestServer();
        server.cluster.join("n00", Realm.REAL, 2);
    }

    @AfterAll
    static void close() {
        server.close();
    }

    private static String refusal(String method, String path, String body, int status) {
        Got got = server.send(method, "/api/v1" + path, body, "Content-Type", "application/json");
        assertThat(got.status()).as(got.body()).isEqualTo(status);
        assertThat(got.header("content-type")).isEqualTo("application/problem+json");
        return got.json().get("detail").asText();
    }

    /// Of jobs: what they say beside `run: x`, then field, value and way out in the answer.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "topology":{"required":"rack","preferred":"block"}          | topology    | found block      | rack or a smaller level
                    "topology":{"exclusive":"island"}                           | topology    | found island     | node or a larger level
                    "workers":3,"gpus":1,"topology":{"required":"node"}         | workers     | 3 requested      | at most 2
                    "workers":4,"topology":{"segment":3}                        | topology    | 4                | divide
                    "time":{"deadline":"2020-01-01T00:00:00Z"}                  | time.deadline | found 2020-01-01 | a time in the future
                    "time":{"expected":"2h","deadline":"1h"}                    | time.deadline | run time of 7200 s | or later
                    "time":{"limit":"2h","deadline":{"in":"1h","admission":"guaranteed"}} | time.deadline | limit of 7200 s | or later
                    "time":{"deadline":{"in":"1h","admission":"guaranteed"}}    | time.limit  | is guaranteed    | required with a deadline
                    "dependencies":"afterok:4711"                               | dependencies | job 4711        | stoker jobs --all
                    "gpus":{"mig":"9g.99gb"}                                    | gpus.mig    | found 9g.99gb    | 1g.10gb
                    "gpus":{"mig":"1g.10gb"}                                    | gpus.mig    | found 1g.10gb    | leave it out
                    "gpus":{"mig":"1g.5gb","type":"H100"}                       | gpus.mig    | 1g.5gb           | leave it out
                    "gpus":{"type":"X100"}                                      | gpus.type   | found X100       | H100
                    """)
    void ofJobs(String fields, String field, String found, String wayOut) {
        assertThat(refusal("POST", "/jobs", "{\"run\":\"x\"," + fields + "}", 422))
                .contains(field, found, wayOut);
    }

    @Test
    void ofQueuesThatDoNotExist() {
        assertThat(refusal("POST", "/jobs", "{\"run\":\"x\",\"queue\":\"nowhere\"}", 404))
                .contains("queue nowhere does not exist", "stoker queues");
    }

    @Test
    void ofJobsThatWaitForEachOther() {
        long first = server.submit("{\"run\":\"x\",\"held\":true}");
        long second =
                server.submit(
                        "{\"run\":\"x\",\"held\":true,\"dependencies\":\"afterok:%d\"}"
                                .formatted(first));

        String body = "{\"dependencies\":\"afterok:%d\"}".formatted(second);
        assertThat(refusal("POST", "/jobs/" + first + "/dependencies", body, 422))
                .contains("dependencies", Long.toString(first), Long.toString(second));
        assertThat(
                        refusal(
                                "POST",
                                "/jobs",
                                """
                                {"name":"w","jobs":{"a":{"run":"x","needs":"b"},"b":{"run":"x","needs":"a"}}}
                                """,
                                422))
                .contains("needs", "a", "b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    /queues/a | {"weight":-1}            | weight         | found -1    | from 1 to
                    /queues/a | {"quotaGpuMilli":-5}     | quotaGpuMilli  | found -5    | from 0 to
                    /queues/a | {"order":"magic"}        | queue.order    | named magic | choose one of fifo
                    /queues/a | {"place":"magic"}        | queue.place    | named magic | choose one of best-fit
                    /policies | {"order":"magic"}        | order          | named magic | choose one of fifo
                    /policies | {"place":"magic"}        | place          | named magic | choose one of best-fit
                    /policies | {"preemption":"magic"}   | preemption     | named magic | choose one of off
                    /policies | {"backfill":"magic"}     | backfill       | named magic | choose one of none
                    """)
    void ofPolicies(String path, String body, String field, String found, String wayOut) {
        assertThat(refusal("PUT", path, body, 422)).contains(field, found, wayOut);
    }

    @Test
    void ofQuotasAndLimitsBelowWhatIsUsed() {
        String path = "/queues/busy";
        String all = "{\"quotaGpuMilli\":2000,\"maxGpuMilli\":2000,\"maxJobsRunning\":2}";
        assertThat(server.send("PUT", "/api/v1" + path, all).status()).isEqualTo(200);
        for (int i = 0; i < 2; i++) {
            server.untilState(
                    server.submit("{\"run\":\"x\",\"gpus\":1,\"queue\":\"busy\"}"), "RUNNING");
        }

        assertThat(refusal("PUT", path, "{\"quotaGpuMilli\":1000}", 422))
                .contains("quotaGpuMilli", "at least 2 GPUs", "found 1 GPU", "belowUse");
        assertThat(refusal("PUT", path, "{\"maxGpuMilli\":1000}", 422))
                .contains("maxGpuMilli", "at least 2 GPUs", "found 1 GPU", "belowUse");
        assertThat(refusal("PUT", path, "{\"maxJobsRunning\":1}", 422))
                .contains("maxJobsRunning", "at least 2", "found 1", "belowUse");
        assertThat(
                        refusal(
                                "POST",
                                "/lab",
                                "{\"kind\":\"Lab\",\"queues\":{\"busy\":{\"quota\":1}}}",
                                422))
                .contains("queue busy: quota: expected at least 2 GPUs");
        JsonNode meant =
                server.send("PUT", "/api/v1" + path, "{\"maxJobsRunning\":1,\"belowUse\":true}")
                        .json();
        assertThat(meant.at("/spec/maxJobsRunning").asInt()).isEqualTo(1);
    }
}
