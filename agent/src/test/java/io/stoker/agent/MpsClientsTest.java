package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.agent.container.Registries;
import io.stoker.agent.device.MpsDaemons;
import io.stoker.agent.machine.HardwareConfig;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.feature.NodeHardware;
import io.stoker.protocol.WordsCodec;
import io.stoker.testing.machine.TestMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A real agent ends real processes, which are clients of `mps-stand-in.sh`. Job 1 is the neighbor.
class MpsClientsTest {
    /// `client COMMAND` runs the command, connects, and stays.
    private static final String CLIENT =
            """
            #!/bin/sh
            eval "$1"
            sleep 1000 &
            : > "$CUDA_MPS_PIPE_DIRECTORY/client.$$"
            echo $$ > "${0%/*}/pid.$STOKER_JOB_ID"
            echo connected
            wait
            """;

    private final FakeController controller = new FakeController(600_000, 100);
    private final ManagedChannel channel = controller.channel();
    private @TempDir Path directory;
    private Path bin;
    private AgentConfig config;
    private Agent agent;

    @BeforeEach
    void startAgentAndNeighbor() throws Exception {
        bin = Files.createDirectory(directory.resolve("bin"));
        try (InputStream standIn = getClass().getResourceAsStream("/mps-stand-in.sh")) {
            Files.copy(standIn, bin.resolve("nvidia-cuda-mps-control"));
        }
        Files.writeString(bin.resolve("client"), CLIENT);
        Files.createFile(bin.resolve("terminated"));
        for (String program : List.of("client", "nvidia-cuda-mps-control")) {
            assertThat(bin.resolve(program).toFile().setExecutable(true)).isTrue();
        }
        TestMachine machine = TestMachine.hgxH100(directory);
        Map<String, String> variables =
                Map.of("PATH", bin + ":/usr/bin:/bin", MpsDaemons.VARIABLE, directory + "/site");
        config =
                AgentConfig.of("localhost", directory.resolve("agent")).toBuilder()
                        .hardware(HardwareConfig.below(machine.root()))
                        .nvmlLibrary(machine.libraries() + "/libnvidia-ml.so.1")
                        .gpuSharing(Isolation.MEMORY)
                        .host(
                                new HostSetup(
                                        Registries.NONE, Optional.of(false), variables, List.of()))
                        .build();
        agent = Agent.start(config, channel);
        controller.awaitRegistration(1);
        start(1, AgentProcessTest.script("client"));
        controller.awaitRunning(1, "connected");
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(0);
        channel.shutdownNow();
        controller.close();
    }

    private void start(long job, JobSpec spec) {
        controller.start(
                FakeController.order(job, 1, 0, spec, List.of("localhost"), 1, 0)
                        .setAllocation(WordsCodec.encode(new Allocation(0, 1, 1, 300, 0, 0)))
                        .build());
    }

    private void cancel(long job, long graceMillis) {
        controller.awaitRunning(job, "connected");
        controller.stop(job, 1, 0, Cause.CANCELLED, graceMillis);
    }

    private void expectOnlyItsClientTerminated(long job) throws IOException {
        controller.awaitExited(job, 1, 0);
        String pid = Files.readString(bin.resolve("pid." + job)).strip();
        assertThat(bin.resolve("terminated")).hasContent(pid);
        assertThat(Processes.alive(Long.parseLong(pid))).isFalse();
    }

    private static JobSpec batch(String script) {
        return AgentProcessTest.script(script)
                .withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1));
    }

    @ParameterizedTest
    @CsvSource({"client, 600000", "client \"trap '' TERM\", 200", "setsid -w client, 600000"})
    void aClientIsTerminatedBeforeTheSignalThatEndsIt(String run, long graceMillis)
            throws IOException {
        start(2, AgentProcessTest.script(run));
        cancel(2, graceMillis);
        expectOnlyItsClientTerminated(2);
    }

    @Test
    void aClientThatHandlesTermKeepsItsGpuToSave() {
        start(2, AgentProcessTest.script("client \"trap 'echo saved; exit' TERM\""));
        cancel(2, 600_000);
        controller.awaitExited(2, 1, 0);
        assertThat(controller.log(2, 1, 0)).contains("saved");
        assertThat(bin.resolve("terminated")).isEmptyFile();
    }

    private String leavesAClient() {
        return "client & until [ -s %s/pid.2 ]; do sleep 0.05; done".formatted(bin);
    }

    @Test
    void aClientThatTheProgramLeavesBehindIsTerminated() throws IOException {
        start(2, AgentProcessTest.script(leavesAClient() + "; exit 3"));
        expectOnlyItsClientTerminated(2);
        assertThat(controller.awaitExited(2, 1, 0).getCode()).isEqualTo(3);
    }

    @Test
    void aClientThatAStepLeavesBehindEndsWithTheStep() throws IOException {
        start(
                2,
                batch(
                        """
                        srun sh -c '%s'
                        while grep -qs '^State:.[^Z]' /proc/$(cat %s/pid.2)/status; do sleep 0.05; done
                        """
                                .formatted(leavesAClient(), bin)));
        expectOnlyItsClientTerminated(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 600_000})
    void aClientInAStepIsTerminated(long graceMillis) throws IOException {
        start(2, batch("srun client"));
        cancel(2, graceMillis);
        expectOnlyItsClientTerminated(2);
    }

    @Test
    void aNewAgentKeepsTheDaemonAndTerminatesItsClients() throws IOException {
        agent.close();
        agent = Agent.start(config, channel);
        controller.awaitRegistration(2);
        cancel(1, 600_000);
        expectOnlyItsClientTerminated(1);
    }

    @Test
    void aFaultedServerTakesNoShareUntilItsClientsHaveEnded() throws IOException {
        Files.createFile(directory.resolve("agent/mps/mps-0/fault"));
        controller.awaitRegistration(2);
        assertThat(notReady()).isEqualTo("mps-fault:0");
        start(2, AgentProcessTest.script("client"));
        assertThat(controller.awaitExited(2, 1, 0).getRefused()).isTrue();
        cancel(1, 0);
        TestWaits.await().until(this::notReady, String::isEmpty);
    }

    private String notReady() {
        return agent.spec().labels().getOrDefault(NodeHardware.NOT_READY, "");
    }
}
