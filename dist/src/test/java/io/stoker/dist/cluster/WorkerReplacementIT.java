package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Shell workers are replaced under a real controller and two real agents.
@Timeout(240)
class WorkerReplacementIT {
    private static final String SCRIPT =
            """
            echo "start $RANK/$WORLD_SIZE $STOKER_GENERATION"
            [ ! -e crash ] || [ "$STOKER_GENERATION" = 0 ] || exit 3
            echo $$ > "$TMPDIR/pid"
            stoker-notify progress --step "$STOKER_GENERATION"
            stoker-notify joined
            while [ -e run ]; do sleep 0.2; done
            stoker-notify membership
            """;

    @TempDir private Path folder;
    private final List<AgentProcess> agents = new ArrayList<>();
    private ClusterPlan plan;
    private ClusterProcess controller;
    private Shell shell;

    @BeforeEach
    void start() throws IOException {
        Path data = folder.resolve("controller");
        Settings settings =
                SettingsLoader.builtIn(TwoNodes.session(folder))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test")
                        // The policy lostAfter does not cover `scope: worker`.
                        .with(Setting.LEASE, "60s", "test")
                        .with(Setting.SUSPECT, "30s", "test")
                        .with(Setting.NODE_RACK, "r1", "test")
                        .with(Setting.GPUS, "5", "test");
        plan =
                new ClusterPlan(
                        settings.with(Setting.DATA_DIR, data.toString(), "test"),
                        data,
                        false,
                        Optional.empty());
        controller = ClusterProcess.start(plan);
        for (String name : List.of("n1", "n2")) {
            agents.add(
                    AgentProcess.start(
                            settings.with(Setting.SERVER, controller.url(), "test")
                                    .with(Setting.DATA_DIR, folder.resolve(name).toString(), "test")
                                    .with(Setting.NODE_NAME, name, "test"),
                            Optional.empty()));
        }
        shell = new Shell(folder).set("STOKER_SERVER", controller.url());
        TestWaits.await().until(controller::nodes, nodes -> nodes == 2);
        Files.writeString(folder.resolve("worker.sh"), SCRIPT);
        Files.createFile(folder.resolve("run"));
    }

    @AfterEach
    void stop() {
        agents.forEach(AgentProcess::close);
        controller.close();
    }

    private String stoker(String... words) {
        Shell.Ran ran = shell.run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    private Json status() {
        return JsonReader.read(stoker("job", "1", "-o", "json")).at("status");
    }

    private void submit(String keys) throws IOException {
        Files.writeString(
                folder.resolve("job.yaml"),
                "{run: [sh, worker.sh], gpus: 1, workdir: '%s', %s}".formatted(folder, keys));
        stoker("submit", "job.yaml");
        TestWaits.await()
                .until(
                        () -> stoker("job", "1"),
                        text -> text.contains("runs, attempt 1") && text.contains("have joined"));
    }

    private void killRankZero() {
        shell.run(
                "exec",
                "1",
                "--rank",
                "0",
                "--",
                "sh",
                "-c",
                "until kill -9 $(cat $TMPDIR/pid); do sleep 0.1; done");
    }

    private void awaitReplaced(int count) {
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(
                                        status().at("attempts")
                                                .items()
                                                .getFirst()
                                                .at("replacements")
                                                .at("items")
                                                .items())
                                .hasSize(count)
                                .allMatch(one -> one.at("state").text().equals("replaced")));
    }

    private double metric(String name) throws IOException {
        try (var in = URI.create(controller.url() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }

    @Test
    @Slow
    void eachGroupCanHaveARendezvousOfItsOwn() throws IOException {
        Files.writeString(
                folder.resolve("worker.sh"),
                "echo group $REPLICA_GROUP_ID/$NUM_REPLICA_GROUPS $PET_NODE_RANK/$PET_NNODES :$PET_MASTER_PORT\n"
                        + SCRIPT);
        submit("workers: 4, env: {STOKER_RENDEZVOUS: group}, retries: {scope: worker, group: 2}");

        List<String> lines =
                TestWaits.await()
                        .until(
                                () ->
                                        stoker("logs", "1")
                                                .lines()
                                                .filter(line -> line.contains("group"))
                                                .sorted()
                                                .toList(),
                                all -> all.size() == 4);
        assertThat(lines)
                .extracting(line -> line.substring(10, 17))
                .containsExactly("0/2 0/2", "0/2 1/2", "1/2 0/2", "1/2 1/2");
        List<String> ports = lines.stream().map(line -> line.substring(18)).toList();
        assertThat(ports.get(0)).isEqualTo(ports.get(1)).isNotEqualTo(ports.get(2));
        Files.delete(folder.resolve("run"));
        stoker("wait", "1");
    }

    @Test
    @Slow
    void aGroupReturnsAndMovesAndARestartOfTheControllerChangesNothing() throws IOException {
        submit("workers: 4, output: first.out, retries: {scope: worker, group: 2}");
        Shell.Running follower = shell.start("logs", "1", "--rank", "0", "--follow");

        killRankZero();
        awaitReplaced(2);
        TestWaits.await().until(() -> stoker("job", "1"), text -> text.contains("step 4"));
        assertThat(stoker("logs", "1", "--rank", "2-3").lines())
                .containsExactlyInAnyOrder("[2] start 2/4 0", "[3] start 3/4 0");

        Json before = status().at("workers");
        controller.close();
        controller = ClusterProcess.start(plan);
        TestWaits.await().until(() -> shell.run("logs", "1").out().contains("start 0/4 4"));
        assertThat(status().at("workers")).isEqualTo(before);

        stoker("drain", status().at("nodes").items().getFirst().text());
        awaitReplaced(6);
        Files.delete(folder.resolve("run"));

        Shell.Ran followed = follower.end().join();
        assertThat(followed.code()).isZero();
        assertThat(followed.out()).containsOnlyOnce("start 0/4 0").containsOnlyOnce("start 0/4 4");
        assertThat(folder.resolve("first.out")).content().contains("start 0/4 0", "start 0/4 4");
        assertThat(status().at("attempt").whole()).isEqualTo(1);
    }

    @Test
    void survivorsSeeTheSuccessorAndMetricsAgreeWithTheLedger() throws IOException {
        submit("workers: 2, topology: {required: rack, spares: 1}, retries: {scope: worker}");
        killRankZero();
        awaitReplaced(1);
        Files.delete(folder.resolve("run"));

        assertThat(stoker("logs", "1", "--rank", "1", "--follow")).contains("\"members\":[3,1]");
        double useful = Double.parseDouble(status().at("gpuSeconds").at("useful").text());
        assertThat(metric("stoker_gpu_goodput_seconds_total"))
                .isCloseTo(useful, Offset.offset(0.002));
        assertThat(metric("stoker_worker_replacements_total")).isOne();
        assertThat(metric("stoker_elastic_resizes_total")).isZero();
    }

    @Test
    @Slow
    void aProgramThatReportsNoJoinsGetsACheckpointThatAnotherNodeSaved() throws IOException {
        Files.writeString(
                folder.resolve("worker.sh"),
                """
                if [ "$STOKER_GENERATION" != 0 ]; then grep -H . "$STOKER_RESUME_FROM"; exec rm run; fi
                echo $$ > "$TMPDIR/pid"
                if [ "$RANK" = 1 ]; then
                  echo weights > "$STOKER_CHECKPOINT_DIR/state"
                  stoker-notify checkpoint --step 7 --path "$STOKER_CHECKPOINT_DIR/state"
                fi
                while [ -e run ]; do sleep 0.2; done
                """);
        Files.writeString(
                folder.resolve("job.yaml"),
                "{run: [sh, worker.sh], workers: 2, gpus: 3, workdir: '%s', retries: {scope: worker}}"
                        .formatted(folder));
        stoker("submit", "job.yaml");
        TestWaits.await()
                .until(
                        () -> stoker("job", "1"),
                        text -> text.contains("runs, attempt 1") && text.contains("step 7"));
        killRankZero();

        assertThat(stoker("logs", "1", "--follow")).contains("/resumed/state:weights");
    }

    @Test
    @Slow
    void aReplacementThatAlwaysCrashesEndsTheAttempt() throws IOException {
        submit("workers: 2, retries: {scope: worker, max: 0, backoff: {first: 10ms}}");
        Files.createFile(folder.resolve("crash"));
        killRankZero();

        TestWaits.await().until(() -> status().at("state").text(), "FAILED"::equals);
        assertThat(status().at("message").text())
                .contains("rank 0: exit code 3", "4 replacements in a row have failed");
    }
}
