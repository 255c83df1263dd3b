package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.control.Outcome;
import io.stoker.model.Command;
import io.stoker.model.JobSpec;
import io.stoker.model.Realm;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.history.HistoryConfig;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.slurm.SlurmCommands;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Jobs that an array of 10,000 tasks has pushed out of the state.
class HistoryApiTest {

    @Test
    void oldJobsAreListedShownAndAwaited(@TempDir Path data) {
        TestCluster cluster =
                new TestCluster(
                        InstantSource.system(),
                        UnaryOperator.identity(),
                        Optional.of(HistoryConfig.of("", data, 86_400_000)));
        try (TestServer server =
                new TestServer(
                        cluster,
                        HttpConfig.loopback(FreePorts.next(), "1.2.3"),
                        Optional.empty())) {
            cluster.join("n1", Realm.REAL, 8);
            long good =
                    server.submit(
                            "{\"name\":\"good\",\"task_id\":\"first\",\"user\":\"ada\",\"gpus\":1,\"run\":\"true\"}");
            cluster.untilRunning(good);
            cluster.logs.put(good + "/0", "hello\n");
            cluster.exit(good, 0, 0);
            sweep(cluster);
            assertThat(cluster.controller().views().job(good)).isEmpty();

            assertThat(server.get("/api/v1/jobs/1").json().at("/status/state").asText())
                    .isEqualTo("COMPLETED");
            assertThat(server.get("/api/v1/jobs/1/logs").body()).contains("hello");
            assertLists(server);
            assertThat(server.post("/api/v1/jobs/1/cancel", "").status()).isEqualTo(409);
            assertThat(server.get("/api/v1/jobs/99999").status()).isEqualTo(404);

            ScriptCommands.Reply sacct =
                    new SlurmCommands(cluster.controller())
                            .answer(
                                    new ScriptCommands.Question(
                                            "ada",
                                            "sacct",
                                            new TreeMap<>(
                                                    Map.of(
                                                            "starttime",
                                                            "2020-01-01",
                                                            "format",
                                                            "JobName,State",
                                                            "parsable2",
                                                            "",
                                                            "noheader",
                                                            "")),
                                            List.of(),
                                            Optional.empty(),
                                            new TreeMap<>(),
                                            "/",
                                            "",
                                            OptionalLong.empty()));
            assertThat(sacct).isEqualTo(new ScriptCommands.Reply.Answer(0, "good|COMPLETED\n", ""));

            assertDependenciesOnOldJobs(server);
        }
    }

    private static void assertDependenciesOnOldJobs(TestServer server) {
        server.untilState(
                server.submit("{\"run\":\"true\",\"dependencies\":\"afterok:1,afterany:2\"}"),
                "RUNNING");
        assertThat(
                        server.post(
                                        "/api/v1/jobs",
                                        "{\"run\":\"true\",\"dependencies\":\"afterok:2\"}")
                                .body())
                .contains("afterok:2 can never hold, because job 2 ended as CANCELLED");
        String workflow =
                "{\"name\":\"w\",\"jobs\":{\"a\":{\"run\":\"x\",\"dependencies\":\"afterok:1\"}}}";
        assertThat(server.post("/api/v1/workflows", workflow).status()).isEqualTo(201);
    }

    private static List<Long> ids(TestServer server, String query) {
        return server.get("/api/v1/jobs?" + query)
                .json()
                .get("items")
                .valueStream()
                .map(job -> job.at("/metadata/id").asLong())
                .toList();
    }

    private static void sweep(TestCluster cluster) {
        JobSpec held = JobSpec.builder("sweep").user("bob").held(true).build();
        List<CompletableFuture<Outcome>> asked = new ArrayList<>();
        for (long id = 2; id <= 10_010; id++) {
            long job = id;
            cluster.controller().propose(at -> new Command.SubmitJob(at, held, Optional.empty()));
            asked.add(
                    cluster.controller().propose(at -> new Command.CancelJob(at, job, "bob", "")));
            if (id % 1_000 == 0) {
                asked.getLast().join();
            }
        }
        asked.getLast().join();
    }

    private static void assertLists(TestServer server) {
        assertThat(ids(server, "user=ada")).containsExactly(1L);
        assertThat(ids(server, "q=GOOD&since=1h&fieldSelector=spec.taskId=first"))
                .containsExactly(1L);
        assertThat(ids(server, "until=1h")).isEmpty();
        assertThat(ids(server, "sort=metadata.name&limit=2")).containsExactly(1L, 2L);
        List<Long> all = new ArrayList<>();
        for (String token = ""; !token.equals("null"); ) {
            JsonNode page =
                    server.get(
                                    "/api/v1/jobs?sort=metadata.id&limit=999&fields=metadata.id&continue="
                                            + token)
                            .json();
            page.at("/items").forEach(job -> all.add(job.at("/metadata/id").asLong()));
            token = page.at("/metadata/continue").asText();
        }
        assertThat(all).isEqualTo(LongStream.rangeClosed(1, 10_010).boxed().toList());
        server.until("/api/v1/jobs?limit=1", page -> page.at("/metadata/total").asLong() == 10_010);
    }
}
