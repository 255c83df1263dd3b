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
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Node tests and the topology file from the command line, with a controller and real agents.
@Slow
class NodeTestsIT {
    @TempDir private Path folder;
    private final Map<String, AgentProcess> agents = new TreeMap<>();
    private Settings settings;
    private ClusterProcess controller;

    @BeforeEach
    void start() throws IOException {
        write("proc/sys/kernel/random/boot_id", "first");
        write("test.sh", "echo $STOKER_NODE >> runs");
        settings = SettingsLoader.builtIn(TwoNodes.session(folder));
        Map.of(
                        Setting.HTTP,
                        FreePorts.nextAddress(),
                        Setting.RAFT,
                        FreePorts.nextAddress(),
                        Setting.AGENTS,
                        FreePorts.nextAddress(),
                        Setting.INSECURE_LOOPBACK,
                        "true",
                        Setting.GPUS,
                        "2",
                        Setting.HEARTBEAT,
                        "100ms",
                        Setting.HOST_ROOT,
                        folder.toString(),
                        Setting.NODE_TEST,
                        "cd %s; . ./test.sh".formatted(folder))
                .forEach((key, value) -> settings = settings.with(key, value, "test"));
        controller =
                ClusterProcess.start(
                        new ClusterPlan(
                                settings, folder.resolve("controller"), false, Optional.empty()));
    }

    @AfterEach
    void stop() {
        agents.values().forEach(AgentProcess::close);
        controller.close();
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.writeString(folder.resolve(name), text);
    }

    private void startAgent(String name) {
        Optional.ofNullable(agents.remove(name)).ifPresent(AgentProcess::close);
        agents.put(
                name,
                AgentProcess.start(
                        settings.with(Setting.SERVER, controller.url(), "test")
                                .with(Setting.DATA_DIR, folder.resolve(name).toString(), "test")
                                .with(Setting.NODE_NAME, name, "test"),
                        Optional.empty()));
    }

    private Shell.Ran stoker(String... words) {
        return new Shell(folder).set("STOKER_SERVER", controller.url()).run(words);
    }

    private void awaitOutput(String pattern, String... words) {
        TestWaits.await()
                .untilAsserted(() -> assertThat(stoker(words).out()).containsPattern(pattern));
    }

    @Test
    void aRebootRunsTheTestAgainAndARestartDoesNot() throws IOException {
        startAgent("n1");
        awaitOutput("n1 +passed +join", "node", "test");
        startAgent("n1");
        assertThat(stoker("run", "--", "true").code()).isZero();
        assertThat(folder.resolve("runs")).hasContent("n1");
        write("proc/sys/kernel/random/boot_id", "second");
        write("test.sh", "echo bad memory; exit 3");
        startAgent("n1");
        awaitOutput("drained .* node test failed with exit code 3; .* node-test.log", "nodes");
        assertThat(stoker("nodes", "-o", "json").out()).doesNotContain("bad memory");
    }

    @Test
    void aTestThatHangsFailsAtItsTimeLimit() throws IOException {
        write("test.sh", "sleep 600");
        settings = settings.with(Setting.NODE_TEST_TIMEOUT, "200ms", "test");
        startAgent("test");
        awaitOutput("drained .* was killed after its time limit", "node", "test");
    }

    @Test
    void undrainEndsAScheduledDrainAfterAnyOther() {
        startAgent("n1");
        awaitOutput("n1 +passed +join", "node", "test");
        stoker("drain", "n1", "--at", "+3d");
        stoker("drain", "n1");
        assertThat(stoker("undrain", "n1").out()).contains("undrain it again");
        assertThat(stoker("reservation", "list").out()).contains("drain-n1");
        assertThat(stoker("undrain", "n1").out()).contains("accepts jobs again");
        assertThat(stoker("reservation", "list").out()).doesNotContain("drain-n1");
    }

    @Test
    void anOverrideEndsTheCommand() throws IOException {
        write("test.sh", "echo $$ > pid; sleep 600");
        startAgent("n1");
        TestWaits.await().untilAsserted(() -> assertThat(folder.resolve("pid")).isNotEmptyFile());
        long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        assertThat(stoker("undrain", "n1").out()).contains("accepts jobs again");
        TestWaits.await().until(() -> ProcessHandle.of(pid).isEmpty());
    }

    @Test
    void pairsFindTheSlowNode() throws IOException {
        write(
                "test.sh",
                "case $STOKER_RANK$STOKER_NODE$STOKER_PEER in 1*) ;; *n2*) echo 90;; *) echo 360;; esac");
        for (String name : List.of("n1", "n2", "n3")) {
            startAgent(name);
            awaitOutput(name + " +passed", "node", "test");
        }
        Shell.Ran ran = stoker("node", "test", "--pairs");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("error: n2 did not pass");
        assertThat(ran.out()).contains("at most 90.00 with n1, n3, and the median is 360.00");
    }

    @Test
    void theExampleJobsAreAccepted() {
        startAgent("n1");
        startAgent("n2");
        awaitOutput("(?s)passed.*passed", "node", "test");
        for (String name :
                List.of(
                        "isolation",
                        "nccl-one-node",
                        "nccl-two-nodes",
                        "killed-rank",
                        "late-worker",
                        "symmetric-memory",
                        "ucx")) {
            Path file =
                    Path.of("../examples/cluster-check", name + ".yaml")
                            .toAbsolutePath()
                            .normalize();
            Shell.Ran ran = stoker("submit", file.toString(), "--dry-run");
            assertThat(ran.code()).as(ran.err()).isZero();
        }
    }

    @Test
    void workersSeeTheRackOfTheTopologyFile() throws IOException {
        write("topology.conf", "SwitchName=leaf Nodes=n[1-2]\nSwitchName=spine Switches=leaf\n");
        assertThat(stoker("topology", "set", "topology.conf").err())
                .contains("unknown nodes: n[1-2]");
        startAgent("n1");
        awaitOutput("spine +leaf +2 +n1", "topology");
        assertThat(
                        stoker(
                                        "run",
                                        "--",
                                        "printenv",
                                        "STOKER_TOPOLOGY_BLOCK",
                                        "STOKER_TOPOLOGY_RACK")
                                .out())
                .contains("spine\nleaf");
    }
}
