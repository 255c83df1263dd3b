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
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A real controller and real agents in this process, which share no disk. An agent can be stopped
/// and started again.
final class SeparateNodes implements AutoCloseable {
    private final Path folder;
    private final Settings common;
    private final ClusterProcess controller;
    private final Map<String, AgentProcess> agents = new TreeMap<>();

    SeparateNodes(Path folder, UnaryOperator<Settings> settings, String... nodes) {
        this.folder = folder;
        this.common =
                settings.apply(SettingsLoader.builtIn(TwoNodes.session(folder)))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test")
                        // The tests say themselves when a node is lost.
                        .with(Setting.LEASE, "60s", "test")
                        .with(Setting.POLICY_LOST_AFTER, "0", "test")
                        .with(Setting.GPUS, "2", "test");
        Path data = folder.resolve("c1");
        this.controller =
                ClusterProcess.start(
                        new ClusterPlan(
                                common.with(Setting.DATA_DIR, data.toString(), "test"),
                                data,
                                false,
                                Optional.empty()));
        Stream.of(nodes).forEach(this::start);
    }

    void start(String node) {
        agents.put(
                node,
                AgentProcess.start(
                        common.with(Setting.AGENTS, "127.0.0.1:" + controller.agentsPort(), "test")
                                .with(Setting.SERVER, controller.url(), "test")
                                .with(Setting.DATA_DIR, folder.resolve(node).toString(), "test")
                                .with(Setting.NODE_NAME, node, "test"),
                        Optional.empty()));
        awaitText(node, "nodes", "--state", "up", "-o", "name");
    }

    /// Ends a node's agent, and has the controller take the node for lost. Its disk stays.
    void lose(String node) {
        agents.remove(node).close();
        TestWaits.await().until(() -> shell().run("mark-lost", node).code() == 0);
    }

    /// Makes a node the only one of a pool that suspends it as soon as it may. The pool's commands
    /// only note what it wants, which [#suspend] and [#resume] carry out.
    void pool(String node, boolean disksSurvive) {
        run(
                "pool",
                "create",
                node,
                "--nodes",
                node,
                "--min",
                "0",
                "--max",
                "1",
                "--gpus",
                "2",
                "--idle",
                "1s",
                "--cooldown",
                "0s",
                "--disks-survive",
                Boolean.toString(disksSurvive),
                "--suspend",
                "touch '%s';".formatted(switchedOff(node)),
                "--resume",
                "rm -f '%s';".formatted(switchedOff(node)));
    }

    /// Ends a node's agent once its pool has ordered that. The pool suspends it only this once.
    void suspend(String node) {
        TestWaits.await().until(() -> Files.exists(switchedOff(node)));
        agents.remove(node).close();
        TestWaits.await()
                .untilAsserted(
                        () -> assertThat(run("pool", "show", node)).doesNotContain(" since "));
        run("pool", "update", node, "--idle", "1h");
    }

    /// Starts a node's agent once its pool has ordered that.
    void resume(String node) {
        TestWaits.await().until(() -> !Files.exists(switchedOff(node)));
        start(node);
    }

    private Path switchedOff(String node) {
        return folder.resolve(node + ".off");
    }

    Path outputs(String node) {
        return folder.resolve(node).resolve("agent/outputs");
    }

    Shell shell() {
        return new Shell(folder).set("STOKER_SERVER", controller.url());
    }

    /// {@return the output of a command that must succeed}
    String run(String... words) {
        Shell.Ran ran = shell().run(words);
        assertThat(ran.code()).as("%s: %s", List.of(words), ran.err()).isZero();
        return ran.out();
    }

    /// {@return the job's number}
    String submit(String keys, String script) {
        Path file = folder.resolve("job.yaml");
        try {
            Files.writeString(file, keys.replace("; ", "\n") + "\nrun: |\n" + script.indent(2));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return run("submit", file.toString(), "--parsable").strip();
    }

    String state(String job) {
        return JsonReader.read(run("job", job, "-o", "json")).at("status").at("state").text();
    }

    /// {@return the state in which it has ended}
    String end(String job) {
        shell().run("wait", job);
        return state(job);
    }

    void awaitText(String text, String... words) {
        TestWaits.await().untilAsserted(() -> assertThat(shell().run(words).out()).contains(text));
    }

    @Override
    public void close() {
        agents.values().forEach(AgentProcess::close);
        controller.close();
    }
}
