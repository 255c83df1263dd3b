package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.model.Cause;
import io.stoker.model.FailureRules;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.LaunchRulesBuilder;
import io.stoker.model.OutputRules;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.SetupCommand;
import io.stoker.protocol.proto.WorkerExited;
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

/// CPU and memory limits of this very host, where it lets us set them.
class AgentLimitsTest {
    @TempDir Path directory;

    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;

    @BeforeEach
    void startAgent() {
        agent =
                Agent.start(
                        AgentConfig.of("node-1", directory)
                                .withConfinement(Confinement.toProcesses(40)),
                        channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private static JobSpec limited(int cpuMilli, long memoryMib, String text) {
        return AgentProcessTest.script(text)
                .withWorker(new WorkerRequest(GpuRequest.NONE, cpuMilli, memoryMib));
    }

    @Test
    void tellsOutOfMemoryFromOtherKills() {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        controller.start(1, 1, 0, limited(0, 48, "echo eating; tail /dev/zero"));
        controller.start(2, 1, 0, limited(0, 48, "kill -KILL $$"));

        WorkerExited greedy = controller.awaitExited(1, 1, 0);
        WorkerExited killed = controller.awaitExited(2, 1, 0);

        assertThat(greedy.getCause()).isEqualTo("OUT_OF_MEMORY");
        assertThat(greedy.getMessage()).contains("48 MiB");
        assertThat(killed.getCause()).isEqualTo("USER_ERROR");
        assertThat(killed.getCode()).isEqualTo(137);
    }

    @Test
    void aKillForMemoryIsNamedAlsoWhenTheShellEndsWithZero() throws Exception {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        JobSpec piped = limited(0, 48, "#!/bin/sh\ntail /dev/zero | cat");
        Path output = directory.resolve("slurm.out");
        controller.start(1, 1, 0, piped);
        controller.start(
                2,
                1,
                0,
                piped.withLaunch(
                                LaunchRulesBuilder.builder(piped.launch())
                                        .launcher(LaunchRules.Launcher.BATCH)
                                        .build())
                        .withOutput(new OutputRules(output.toString(), false)));

        WorkerExited text = controller.awaitExited(1, 1, 0);
        WorkerExited batch = controller.awaitExited(2, 1, 0);

        assertThat(text.getCause()).isEqualTo("OUT_OF_MEMORY");
        var ignore =
                new FailureRules.Rule(
                        List.of(Cause.OUT_OF_MEMORY), List.of(), FailureRules.Action.IGNORE);
        controller.start(
                3,
                1,
                0,
                piped.withFailures(new FailureRules(List.of(ignore), 0, 0, true, true, 0, 0)));
        assertThat(controller.awaitExited(3, 1, 0).getCause()).isEqualTo("SUCCESS");
        assertThat(text.getMemoryKill()).isTrue();
        assertThat(controller.log(1, 1, 0)).contains("memory limit of 48 MiB");
        assertThat(batch.getCause()).isEqualTo("OUT_OF_MEMORY");
        assertThat(output).content().containsOnlyOnce("memory limit of 48 MiB");
    }

    @Test
    void aWorkerThatSurvivedAKillEndsForTheCauseOfItsStop() {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        controller.start(1, 1, 0, limited(0, 48, "tail /dev/zero || :; echo survived; sleep 1000"));
        controller.awaitStarted(1, 1, 0);
        TestWaits.await().until(() -> controller.log(1, 1, 0).contains("survived"));

        controller.stop(1, 1, 0, Cause.TIMEOUT, 10_000);

        assertThat(controller.awaitExited(1, 1, 0).getCause()).isEqualTo("TIMEOUT");
        assertThat(controller.awaitExited(1, 1, 0).getMemoryKill()).isTrue();
    }

    @Test
    void aSetupThatLostAProcessIsNotCachedForOtherJobs() {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        String setup = "#!/bin/sh\ntail /dev/zero | cat >\"$STOKER_SETUP_DIR/data\"";
        JobSpec job =
                limited(0, 48, "true")
                        .withEnvironment(new TreeMap<>(Map.of(SetupCommand.VARIABLE, setup)))
                        .toBuilder()
                        .setupKey(Optional.of(List.of()))
                        .build();

        for (int id = 1; id <= 2; id++) {
            controller.start(id, 1, 0, job);

            assertThat(controller.awaitExited(id, 1, 0).getMemoryKill()).as("job " + id).isTrue();
        }
    }

    @Test
    void holdsAWorkerToItsShareOfTheCpu() throws Exception {
        assumeTrue(agent.isolation().cpu(), agent.isolation().note());
        controller.start(1, 1, 0, limited(250, 0, "cat /proc/self/cgroup"));
        controller.awaitExited(1, 1, 0);

        List<String> own =
                controller.log(1, 1, 0).lines().filter(line -> line.endsWith("/1.1.0")).toList();

        assertThat(own).isNotEmpty().allMatch(line -> line.contains("/stoker-"));
        Path mount = Path.of("/sys/fs/cgroup");
        String path = own.getFirst().split(":", 3)[2].substring(1);
        TestWaits.await().untilAsserted(() -> assertThat(mount.resolve(path)).doesNotExist());
        TestWaits.await()
                .untilAsserted(() -> assertThat(mount.resolve("cpu").resolve(path)).doesNotExist());
    }

    @Test
    void endsProcessesThatLeftTheGroupButNotTheControlGroup() {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        controller.start(1, 1, 0, limited(0, 64, "setsid sleep 1000 & echo $!; sleep 0.2"));

        controller.awaitExited(1, 1, 0);

        String pid = controller.log(1, 1, 0).lines().findFirst().orElseThrow();
        Processes.awaitGone(Long.parseLong(pid));
    }

    @Test
    void aForkBombFillsItsOwnLimitAndEndsWhenItIsTold() {
        assumeTrue(agent.isolation().processes(), agent.isolation().note());
        String bomb = "b() { setsid sleep 98765 & b & b; }; b 2>/dev/null & exec sleep 98765";
        controller.start(1, 1, 0, AgentProcessTest.script(bomb));
        controller.awaitStarted(1, 1, 0);

        // The node goes on: another worker starts beside it.
        controller.start(2, 1, 0, AgentProcessTest.script("sleep 0.3; echo fine"));
        assertThat(controller.awaitExited(2, 1, 0).getCode()).isZero();
        assertThat(sleepers()).isBetween(2L, 40L);
        controller.stop(1, 1, 0, Cause.CANCELLED, 100);
        controller.awaitExited(1, 1, 0);

        assertThat(controller.log(2, 1, 0)).isEqualTo("fine\n");
        TestWaits.await().untilAsserted(() -> assertThat(sleepers()).isZero());
    }

    private static long sleepers() {
        return ProcessHandle.allProcesses()
                .filter(one ->
                        one.info().arguments().stream()
                                .anyMatch(words -> List.of(words).contains("98765")))
                .count();
    }

    @Test
    void tellsAProgramThatGotNoMoreProcesses() {
        assumeTrue(agent.isolation().processes(), agent.isolation().note());
        controller.start(
                1,
                1,
                0,
                AgentProcessTest.script("i=0; while [ $i -lt 60 ]; do sleep 5 & i=$((i+1)); done"));

        WorkerExited refused = controller.awaitExited(1, 1, 0);

        assertThat(refused.getCode()).isNotZero();
        assertThat(refused.getMessage()).contains("refused it more processes", "nodeProcesses");
    }

    @Test
    void programsGainNoPrivileges() {
        controller.start(
                1, 1, 0, AgentProcessTest.script("grep NoNewPrivs /proc/self/status | tr -d '\t'"));
        controller.awaitExited(1, 1, 0);

        assertThat(controller.log(1, 1, 0)).isEqualTo("NoNewPrivs:1\n");
    }

    @Test
    void aWorkerWithoutALimitDiesAtTheCapOfAllWorkersBeforeALargerOneWithinItsLimit()
            throws Exception {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        boolean version1 = agent.isolation().driver().equals("cgroup v1");
        String holds =
                "x=$(head -c 40M /dev/zero | tr '\\0' x); grep %s /proc/self/cgroup; sleep 600; :";
        controller.start(1, 1, 0, limited(0, 512, holds.formatted(version1 ? ":memory:" : "^0:")));
        String group =
                TestWaits.await()
                        .until(() -> controller.log(1, 1, 0), log -> log.endsWith("1.1.0\n"))
                        .strip()
                        .split(":", 3)[2];
        Path parent = Path.of("/sys/fs/cgroup", version1 ? "memory" : "", group).getParent();
        Path cap = parent.resolve(version1 ? "memory.limit_in_bytes" : "memory.max");
        assertThat(number(cap) >> 20).isLessThan(agent.spec().memoryMib());
        assumeTrue(Files.readAllLines(Path.of("/proc/swaps")).size() == 1, "it would swap");
        long used = number(parent.resolve(version1 ? "memory.usage_in_bytes" : "memory.current"));
        Files.writeString(cap, Long.toString(used * 3 / 2));

        controller.start(2, 1, 0, limited(0, 0, "tail /dev/zero"));

        assertThat(controller.awaitExited(2, 1, 0).getMessage()).contains("node ran out of memory");
        controller.stop(1, 1, 0, Cause.CANCELLED, 10_000);
        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(143);
    }

    private static long number(Path file) throws Exception {
        return Long.parseLong(Files.readString(file).strip());
    }

    @Test
    void aWorkerWithoutALimitDoesNotShareTheAgentsCpuGroup() {
        assumeTrue(agent.isolation().cpu(), agent.isolation().note());
        controller.start(1, 1, 0, limited(0, 0, "cat /proc/self/cgroup"));
        controller.awaitExited(1, 1, 0);

        assertThat(controller.log(1, 1, 0)).containsPattern(":(cpu|cpu,cpuacct|):.*/1.1.0");
    }
}
