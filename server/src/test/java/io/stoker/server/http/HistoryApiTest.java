package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.control.Outcome;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.access.Caller;
import io.stoker.server.access.GuardedController;
import io.stoker.server.access.Identity;
import io.stoker.server.history.HistoryConfig;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.slurm.SlurmCommands;
import io.stoker.testing.Slow;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Jobs that an array of 10,000 tasks has pushed out of the state.
class HistoryApiTest {

    @Test
    @Slow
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
                            "{\"name\":\"good\",\"task_id\":\"first\",\"user\":\"ada\",\"gpus\":1,\"run\":\"true\",\"env\":{\"LR\":1,\"HF_TOKEN\":\"x\"}}");
            cluster.untilRunning(good);
            cluster.logs.put(good + "/0", "hello\n");
            cluster.exit(good, 0, 0);
            sweep(cluster, 2);
            assertThat(cluster.controller().views().job(good)).isEmpty();

            assertThat(server.get("/api/v1/jobs/1").json().at("/status/state").asText())
                    .isEqualTo("COMPLETED");
            assertThat(server.get("/api/v1/jobs/1/logs").body()).contains("hello");
            assertLists(server);
            assertThat(server.post("/api/v1/jobs/1/cancel", "").status()).isEqualTo(409);
            assertThat(server.get("/api/v1/jobs/99999").status()).isEqualTo(404);
            assertRepeats(server);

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
            assertOldJobsCanBeAwaited(cluster);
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

    private static void assertOldJobsCanBeAwaited(TestCluster cluster) {
        var caller = new Caller();
        var guarded = new GuardedController(cluster.controller(), caller);
        BiFunction<String, Command, Outcome> ask =
                (user, command) ->
                        caller.as(
                                new Identity(user, AccessRole.SUBMITTER, List.of(), "", 0, 0),
                                () ->
                                        guarded.dryRun(
                                                        AdmittedCommand.of(guarded, _ -> command)
                                                                ::at)
                                                .join());
        for (Command command : readersOf(1L)) {
            assertThat(ask.apply("ada", command)).isInstanceOf(Outcome.Done.class);
            // The order is all that he gets.
            assertThat(ask.apply("bob", command)).isInstanceOf(Outcome.Done.class);
        }
        assertThat(ask.apply("ada", readersOf(99_999L).getFirst()))
                .isInstanceOf(Outcome.Refused.class);
    }

    /// {@return a job, a workflow and a schedule that wait for any of these jobs}
    private static List<Command> readersOf(Long... ids) {
        var rules =
                new DependencyRules(
                        ids.length > 1,
                        Stream.of(ids)
                                .map(id ->
                                        new DependencyRules.Condition(
                                                DependencyRules.Kind.AFTEROK, id, 0))
                                .toList());
        JobSpec job = JobSpec.named("reader").withDependencies(rules).withInputs(rules.endedJobs());
        var workflow = new Workflow("w", List.of(new Workflow.Step(job, List.of())));
        var schedule =
                new ScheduleSpec(
                        "s", CronRule.utc("0 6 * * *"), ScheduleSpec.Overlap.SKIP, false, job);
        return List.of(
                new Command.SubmitJob(1, job, Optional.empty()),
                new Command.SubmitWorkflow(1, workflow, Optional.empty()),
                new Command.PutSchedule(1, schedule, 2, "", Optional.empty()));
    }

    private static List<Long> ids(TestServer server, String query) {
        return server.get("/api/v1/jobs?" + query)
                .json()
                .get("items")
                .valueStream()
                .map(job -> job.at("/metadata/id").asLong())
                .toList();
    }

    static void sweep(TestCluster cluster, long firstId) {
        JobSpec held = JobSpec.builder("sweep").user("bob").held(true).build();
        List<CompletableFuture<Outcome>> asked = new ArrayList<>();
        for (long id = firstId; id <= firstId + 10_008; id++) {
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

    private static void assertRepeats(TestServer server) {
        String path = "/api/v1/jobs?user=ada&dryRun=true";
        assertThat(server.post(path, "{\"from\":1}").body())
                .contains("only the history has job 1", "HF_TOKEN");
        assertThat(
                        server.post(path, "{\"from\":1,\"env\":{\"HF_TOKEN\":\"y\"}}")
                                .json()
                                .at("/spec/env"))
                .hasToString("{\"LR\":\"1\"}");
    }

    private static void assertLists(TestServer server) {
        assertThat(ids(server, "user=ada")).containsExactly(1L);
        assertThat(ids(server, "q=GOOD&since=1h&fieldSelector=spec.taskId=first"))
                .containsExactly(1L);
        assertThat(ids(server, "until=1h")).isEmpty();
        assertThat(ids(server, "sort=metadata.name&limit=2")).containsExactly(1L, 2L);
        List<Long> ascending = LongStream.rangeClosed(1, 10_010).boxed().toList();
        assertThat(allPages(server, "metadata.id")).isEqualTo(ascending);
        assertThat(allPages(server, "status.submittedAt")).isEqualTo(ascending);
        assertThat(allPages(server, "-spec.user"))
                .isEqualTo(
                        LongStream.rangeClosed(1, 10_010)
                                .map(id -> id % 10_010 + 1)
                                .boxed()
                                .toList());
        server.until("/api/v1/jobs?limit=1", page -> page.at("/metadata/total").asLong() == 10_010);
    }

    private static List<Long> allPages(TestServer server, String sort) {
        List<Long> all = new ArrayList<>();
        for (String token = ""; !token.equals("null"); ) {
            JsonNode page =
                    server.get(
                                    "/api/v1/jobs?sort=%s&limit=999&fields=metadata.id&continue=%s"
                                            .formatted(sort, token))
                            .json();
            page.at("/items").forEach(job -> all.add(job.at("/metadata/id").asLong()));
            token = page.at("/metadata/continue").asText();
        }
        return all;
    }
}
