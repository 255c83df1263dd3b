package io.stoker.dist.cluster;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.port.Controller;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// A real controller and two real agents in this process: nodes `n1` and `n2` with two GPU slots
/// each.
final class TwoNodes implements AutoCloseable {

    private final ClusterProcess first;
    private final AgentProcess second;

    private TwoNodes(ClusterProcess first, AgentProcess second) {
        this.first = first;
        this.second = second;
    }

    static TwoNodes start(Path folder) {
        return start(folder, 2, SettingsLoader.builtIn(session(folder)));
    }

    /// Starts the same with another number of GPU slots of `n1`.
    static TwoNodes start(Path folder, int firstGpus) {
        return start(folder, firstGpus, SettingsLoader.builtIn(session(folder)));
    }

    /// Starts the same with jobs that move as soon as their node is lost.
    ///
    /// @param firstGpus GPU slots of `n1`
    static TwoNodes impatient(Path folder, int firstGpus) {
        return start(
                folder,
                firstGpus,
                SettingsLoader.builtIn(session(folder))
                        .with(Setting.POLICY_LOST_AFTER, "0", "test"));
    }

    static TwoNodes start(Path folder, int firstGpus, Settings settings) {
        Settings common =
                settings.with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test")
                        .with(Setting.GPUS, "2", "test");
        Path data = folder.resolve("n1");
        ClusterProcess first =
                ClusterProcess.start(
                        new ClusterPlan(
                                common.with(Setting.DATA_DIR, data.toString(), "test")
                                        .with(Setting.GPUS, Integer.toString(firstGpus), "test")
                                        .with(Setting.NODE_NAME, "n1", "test"),
                                data,
                                true,
                                Optional.empty()));
        AgentProcess second =
                AgentProcess.start(
                        common.with(Setting.AGENTS, "127.0.0.1:" + first.agentsPort(), "test")
                                .with(Setting.SERVER, first.url(), "test")
                                .with(Setting.DATA_DIR, folder.resolve("n2").toString(), "test")
                                .with(Setting.NODE_NAME, "n2", "test"),
                        Optional.empty());
        TestWaits.await()
                .alias("the second node registers")
                .until(first::nodes, nodes -> nodes >= 2);
        return new TwoNodes(first, second);
    }

    /// {@return a session that prints nowhere}
    static Session session(Path folder) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        return new Session(
                InputStream.nullInputStream(),
                nowhere,
                nowhere,
                Terminal.NONE,
                Map.of("HOME", folder.toString()),
                Map.of(),
                folder);
    }

    /// Ends the agent of `n2`; its workers live on.
    void loseSecond() {
        second.close();
    }

    /// {@return the controller, for a test that watches what the API asks of it}
    Controller controller() throws ReflectiveOperationException {
        Field shell = ClusterProcess.class.getDeclaredField("shell");
        shell.setAccessible(true);
        return (Controller) shell.get(first);
    }

    String url() {
        return first.url();
    }

    @Override
    public void close() {
        second.close();
        first.close();
    }
}
