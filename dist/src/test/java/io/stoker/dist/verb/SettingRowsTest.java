package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.control.Input;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.image.StateImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.setting.SettingRow;
import io.stoker.protocol.SnapshotCodec;
import io.stoker.server.shell.LiveShell;
import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.plan.PlanSource;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.shell.World;
import io.stoker.spec.document.SettingText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every row of the tables passes the CLI, HTTP, a snapshot and an experiment.
class SettingRowsTest {
    @TempDir private static Path folder;
    private static LiveShell controller;
    private static MemoryController cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new MemoryController(folder);
        controller = cluster.controller;
        // A plan needs a node and a job.
        controller.tell(new Input.PausePlanning(Long.MAX_VALUE));
        NodeSpec node = NodeSpec.simulated("n1", 8, "H100").withRealm(Realm.REAL);
        controller.propose(at -> new Command.RegisterNode(at, node, "boot", List.of())).join();
        Files.writeString(
                folder.resolve("job.yaml"),
                "{workload: {executor: compute, duration_ms: 60000}, gpus: 1, time: {limit: 1h}}");
        run("submit job.yaml");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static Stream<SettingRow> queueRows() {
        // A window is part of its budget's flag, and a pause has verbs.
        return QueueSettings.TABLE.rows().stream()
                .filter(row -> !row.label().isEmpty() && !row.key().equals("paused"));
    }

    @ParameterizedTest
    @MethodSource("queueRows")
    void aQueueSettingReachesEveryInterface(SettingRow row) throws Exception {
        String name = row.experimentKey();
        String text = sample(row);
        run("queue create %s --quota 64 --budget 9/2h".formatted(name));
        String reply =
                run(
                        "queue set %s %s %s%s -o json"
                                .formatted(
                                        name,
                                        row.option(),
                                        text,
                                        row.windowKey().isEmpty() ? "" : "/2h"));

        String value = SettingText.parse(row, text).orElseThrow();
        QueueSpec stored = named(snapshot().queues(), name);
        assertThat(QueueSettings.TABLE.get(stored, row)).isEqualTo(value);
        var shown = new ObjectMapper().readTree(reply).at("/spec/" + row.key().replace('.', '/'));
        assertThat(shown.isMissingNode() ? "false" : shown.toString().replace("\"", ""))
                .isEqualTo(row.unit().toApi(value).toString());
        assertThat(simulated(name, text)).isEqualTo(stored);
        assertThat(named(planned().queues(), name).equals(stored)).isEqualTo(row.inPlan());
    }

    static Stream<SettingRow> policyRows() {
        return PolicySettings.TABLE.rows().stream().filter(row -> !row.key().equals("weights"));
    }

    @ParameterizedTest
    @MethodSource("policyRows")
    void aPolicyReachesEveryInterface(SettingRow row) throws Exception {
        run("policy " + row.key() + "=" + sample(row));

        String value = SettingText.parse(row, sample(row)).orElseThrow();
        assertThat(PolicySettings.TABLE.get(snapshot().policy(), row)).isEqualTo(value);
        assertThat(PolicySettings.TABLE.get(planned().policy(), row))
                .isEqualTo(
                        row.experimentKey().isEmpty()
                                ? PolicySettings.TABLE.get(PolicySpec.DEFAULT, row)
                                : value);
    }

    @Test
    void everyPoolSettingIsStored() throws Exception {
        run("pool create gpu --max 3 --resume up --suspend down");
        for (SettingRow row : PoolSettings.TABLE.rows()) {
            run("pool update gpu " + row.option() + " " + sample(row));

            PoolSpec stored = snapshot().resources(Pool.class).getFirst().spec();
            assertThat(SettingText.parse(row, sample(row)))
                    .contains(PoolSettings.TABLE.get(stored, row));
        }
    }

    /// A component without a row could be set nowhere, and no plan would have it.
    @Test
    void everyComponentHasARow() {
        assertThat(QueueSettings.TABLE.rows())
                .hasSize(components(QueueSpec.class) - List.of("name").size());
        assertThat(PolicySettings.TABLE.rows()).hasSize(components(PolicySpec.class));
        assertThat(PoolSettings.TABLE.rows())
                .hasSize(
                        components(PoolSpec.class)
                                + components(PoolSpec.Shape.class)
                                - List.of("name", "realm", "shape").size());
    }

    private static int components(Class<?> type) {
        return type.isRecord()
                ? Stream.of(type.getRecordComponents())
                        .mapToInt(one -> components(one.getType()))
                        .sum()
                : 1;
    }

    static String sample(SettingRow row) {
        var names =
                Map.of(
                        "noInherit",
                        "tier,power",
                        "order",
                        "sjf",
                        "place",
                        "spread",
                        "backfill",
                        "easy",
                        "preemption",
                        "order",
                        "defragment",
                        "on",
                        "health",
                        "act",
                        "recovery",
                        "auto");
        return switch (row.unit()) {
            case SWITCH -> "true";
            case BUDGET_MODE -> "soft";
            case IDLE_ACTION -> "cancel";
            case COUNT, JOBS -> "2";
            case GPUS, GPU_TIME, DOLLARS, CORES -> "2.125";
            case DURATION, WINDOW -> "390.5";
            case MEMORY -> "3Gi";
            case NETWORK -> "40Gbps";
            case PRIORITY -> "high";
            case MEMBERS -> "ada";
            case HOSTS -> "g[1-4]";
            case SELECTOR -> "!nvme";
            case POLICY, TEXT ->
                    row.key().matches("userShare|probation|lendUnassigned")
                            ? "on"
                            : names.getOrDefault(row.key(), "other");
        };
    }

    private static QueueSpec simulated(String key, String text) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("e.yaml"),
                        """
                        cluster: {nodes: 1, gpus: 8}
                        workload: {generate: poisson, jobs: 1, jobsPerMinute: 1}
                        queues: {%s: {quota: 64, budget: 9, budgetWindow: 2h}}
                        """
                                .formatted(key));
        return new Experiments(traces())
                .load(file, Map.of("queues." + key + "." + key, "'" + text + "'"))
                .world()
                .queues()
                .getFirst();
    }

    private static World planned() throws Exception {
        return PlanSource.ofCluster(traces(), snapshot(), controller.now()).load().world();
    }

    private static TraceFolder traces() {
        return new TraceFolder(Optional.empty(), folder);
    }

    private static StateImage snapshot() throws Exception {
        return SnapshotCodec.decode(SnapshotCodec.encode(controller.image().join()));
    }

    private static QueueSpec named(List<QueueSpec> queues, String name) {
        return queues.stream().filter(queue -> queue.name().equals(name)).findAny().orElseThrow();
    }

    private static String run(String line) {
        return cluster.run(line);
    }
}
