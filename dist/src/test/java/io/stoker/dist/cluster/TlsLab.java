package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.verb.Servers;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.dist.assembly.ControllerKeys;
import io.stoker.dist.assembly.Newcomer;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/// Controllers and agents with TLS on loopback, each with its own data directory.
final class TlsLab implements AutoCloseable {
    private final Path folder;
    private final Map<String, Settings> settings = new HashMap<>();
    private final Map<String, AutoCloseable> running = new LinkedHashMap<>();

    private Settings common;

    TlsLab(Path folder) {
        this.common = SettingsLoader.builtIn(TwoNodes.session(folder));
        this.folder = folder;
    }

    Path data(String name) {
        return folder.resolve(name);
    }

    /// Changes a setting of the members that are placed from now on.
    void set(Setting setting, String value) {
        common = common.with(setting, value, "test");
    }

    private Settings base(String name) {
        return common.with(Setting.DATA_DIR, data(name).toString(), "test")
                .with(Setting.NODE_NAME, name, "test")
                .with(Setting.GPUS, "1", "test")
                .with(Setting.HEARTBEAT, "200ms", "test");
    }

    /// Gives a controller new addresses for its next start.
    void place(String name) {
        settings.put(
                name,
                base(name)
                        .with(Setting.TLS, "on", "test")
                        .with(Setting.GATEWAY, "off", "test")
                        .with(
                                Setting.SIGN_IN_SOCKET,
                                folder.resolve(name + ".sock").toString(),
                                "test")
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test"));
    }

    String address(String controller, Setting port) {
        return settings.get(controller).text(port);
    }

    String url(String controller) {
        return "https://" + address(controller, Setting.HTTP);
    }

    void controller(String name) {
        controller(name, Optional.empty());
    }

    void controller(String name, Optional<String> token) {
        if (!settings.containsKey(name)) {
            place(name);
        }
        Settings own = settings.get(name);
        Optional<Newcomer> join =
                token.map(word -> ControllerKeys.entered(own, word))
                        .map(url ->
                                new Newcomer(() ->
                                        Servers.client(
                                                "--join", url, own, TwoNodes.session(folder))));
        running.put(
                name,
                ClusterProcess.start(
                        new ClusterPlan(own, data(name), false, Optional.empty(), join)));
    }

    Optional<String> token(String controller, String... flags) {
        return Optional.of(
                run(
                                controller,
                                Stream.concat(Stream.of("certs", "join"), Stream.of(flags))
                                        .toArray(String[]::new))
                        .split("\\s+")[3]);
    }

    void agent(String name, Optional<String> token) {
        running.put(name, AgentProcess.start(base(name), token));
    }

    void agent(String name, String controller) {
        running.put(
                name,
                AgentProcess.start(
                        base(name)
                                .with(Setting.AGENTS, address(controller, Setting.AGENTS), "moved"),
                        Optional.empty()));
    }

    void stop(String name) throws Exception {
        running.remove(name).close();
    }

    /// {@return the command line of a controller's administrator, who names no server}
    Shell shell(String controller) {
        return new Shell(folder)
                .set("STOKER_DATA_DIR", data(controller).toString())
                .set("STOKER_TLS", "on")
                .set("STOKER_HTTP", address(controller, Setting.HTTP));
    }

    String run(String controller, String... words) {
        Shell.Ran ran = shell(controller).run(words);
        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        return ran.out();
    }

    Shell.Ran doctor(String name) {
        return new Shell(folder).run("doctor", "--data-dir", data(name).toString());
    }

    /// Starts a job that runs until the test ends.
    ///
    /// @return a command line with the job's variables
    Shell job(String controller) throws IOException {
        Path file = Files.createTempDirectory(folder, "job").resolve("variables");
        run(
                controller,
                "submit",
                "--gpus",
                "0",
                "--cpus",
                "0.1",
                "--",
                "sh",
                "-c",
                "env > $0.new; mv $0.new $0; while [ -e $0 ]; do sleep 0.2; done",
                file.toString());
        await().until(() -> Files.exists(file));
        Shell inside = new Shell(folder.resolve("inside"));
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("STOKER_API") || line.startsWith("STOKER_TOKEN_FILE")) {
                inside.set(line.split("=", 2)[0], line.split("=", 2)[1]);
            }
            assertThat(line).doesNotMatch("STOKER_API=.*,.*");
        }
        return inside;
    }

    static ConditionFactory await() {
        return TestWaits.await().atMost(Duration.ofSeconds(90));
    }

    @Override
    public void close() {
        for (AutoCloseable one : List.copyOf(running.values()).reversed()) {
            try {
                one.close();
            } catch (Exception failed) {
                throw new AssertionError(failed);
            }
        }
    }
}
