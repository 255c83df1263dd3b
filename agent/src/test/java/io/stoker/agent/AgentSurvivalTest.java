package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.stoker.agent.process.LeaseGuard;
import io.stoker.agent.workdir.ExitTime;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.RunningWorker;
import io.stoker.protocol.proto.WorkerExited;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Agents and controllers that die under running workers.
class AgentSurvivalTest {
    @TempDir Path directory;

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void closeEverything() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    private FakeController controller(long leaseMillis) {
        FakeController controller = new FakeController(leaseMillis, 100);
        open.add(controller);
        return controller;
    }

    private Agent agent(FakeController controller) {
        ManagedChannel channel = controller.channel();
        open.add(channel::shutdownNow);
        Agent agent = Agent.start(AgentConfig.of("node-1", directory).withVirtualGpus(4), channel);
        open.add(() -> agent.closeAndStopWorkers(0));
        return agent;
    }

    private Process agentProcess(int port) throws Exception {
        Process process =
                AgentInAProcess.launch(port, directory, directory.resolve("agent-process.log"));
        open.add(() -> {
            process.destroyForcibly();
            process.waitFor();
        });
        return process;
    }

    private static JobSpec script(String text) {
        return AgentProcessTest.script(text);
    }

    @Test
    void adoptsWorkersOfAnAgentThatWasKilled() throws Exception {
        FakeController controller = controller(60_000);
        Process first = agentProcess(controller.listenOnLoopback());
        String incarnation = controller.awaitRegistration(1).getIncarnation();
        controller.start(1, 1, 0, script("echo before; sleep 3; echo after; exit 5"));
        controller.start(2, 1, 0, script("sleep 1000"));
        controller.start(3, 1, 0, JobSpec.named("inside").withWorkload(Workload.sleep(100_000)));
        long pid = controller.awaitStarted(1, 1, 0).getPid();
        long other = controller.awaitStarted(2, 1, 0).getPid();
        controller.awaitStarted(3, 1, 0);

        first.destroyForcibly().waitFor();
        assertThat(Processes.alive(pid)).isTrue();
        controller.forget();
        Agent second = agent(controller);
        var registration = controller.awaitRegistration(1);

        assertThat(registration.getIncarnation()).isEqualTo(incarnation);
        assertThat(registration.getRunningList())
                .extracting(RunningWorker::getJobId)
                .containsExactly(1L, 2L, 3L);
        assertThat(controller.awaitStarted(1, 1, 0).getPid()).isEqualTo(pid);
        assertThat(controller.awaitExited(3, 1, 0).getCause()).isEqualTo("NODE");
        WorkerExited exited = controller.awaitExited(1, 1, 0);
        assertThat(exited.getCode()).isEqualTo(5);
        assertThat(exited.getCause()).isEqualTo("USER_ERROR");
        assertThat(controller.log(1, 1, 0)).isEqualTo("before\nafter\n");
        controller.stop(2, 1, 0, Cause.CANCELLED, 5_000);
        assertThat(controller.awaitExited(2, 1, 0).getCause()).isEqualTo("CANCELLED");
        Processes.awaitGone(other);
        assertThat(second.running()).isEmpty();
    }

    /// The cluster gives the node's GPUs away by then: the job must not go on here too.
    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    @Slow
    void workersEndWithTheLeaseOfAnAgentThatIsDeadOrFrozen(String signal) throws Exception {
        FakeController controller = controller(5_000);
        Process agent = agentProcess(controller.listenOnLoopback());
        // A cold JVM can use up its first lease while it connects, and then ignores orders.
        controller.await("a heartbeat", FromAgent::hasHeartbeat);
        Path left = directory.resolve("left");
        controller.start(1, 1, 0, script("setsid sleep 1000 & echo $! > " + left + "; sleep 1000"));
        long pid = controller.awaitStarted(1, 1, 0).getPid();
        TestWaits.await().untilAsserted(() -> assertThat(left).isNotEmptyFile());
        FileTime started = Files.getLastModifiedTime(left);
        Path lease = directory.resolve("lease");
        // The guard knows the lease that the controller granted.
        TestWaits.await()
                .until(lease.toFile()::lastModified, time -> time > started.toMillis() + 100);

        new ProcessBuilder("kill", "-" + signal, Long.toString(agent.pid())).start().waitFor();

        Processes.awaitGone(pid);
        Processes.awaitGone(Long.parseLong(Files.readString(left).strip()));
        TestWaits.await().until(() -> exitTime().agoMillis() > 0);
    }

    private ExitTime exitTime() {
        return new ExitTime(new WorkerDirectory(directory.resolve("workers/1.1.0")));
    }

    @Test
    void theNextAgentKnowsWhenAWorkerExitedAndWhichCheckpointsCameWithinTheLease()
            throws Exception {
        FakeController controller = controller(600_000);
        Process first = agentProcess(controller.listenOnLoopback());
        controller.await("a heartbeat", FromAgent::hasHeartbeat);
        Path go = directory.resolve("go");
        controller.start(1, 1, 0, script("while [ ! -e " + go + " ]; do sleep 0.02; done"));
        long pid = controller.awaitStarted(1, 1, 0).getPid();
        TestWaits.await()
                .until(() ->
                        first.children()
                                .anyMatch(one ->
                                        one.info()
                                                .commandLine()
                                                .orElse("")
                                                .contains("Enforces a node")));
        TestWaits.await().until(() -> LeaseGuard.leftMillis(directory).orElse(0) > 100_000);
        first.destroyForcibly().waitFor();
        Path worker = directory.resolve("workers/1.1.0");
        for (String name : List.of("kept", "overwritten", "late")) {
            Files.writeString(worker.resolve("work/" + name), name);
        }
        Path notify =
                Files.writeString(
                        worker.resolve("notify"),
                        "checkpoint --step 1 --path kept\ncheckpoint --step 2 --path overwritten\n");
        TestWaits.await()
                .untilAsserted(() -> assertThat(worker.resolve("notify.seen")).isNotEmptyFile());
        Files.createFile(go);
        Processes.awaitGone(pid);
        // The lease ends 0.7 s after the time in its file.
        String uptime = Files.readString(Path.of("/proc/uptime")).split(" ")[0].replace(".", "");
        Files.writeString(
                directory.resolve("lease"), "nobody " + (Long.parseLong(uptime) + 300) + "\n");
        long ago = exitTime().agoMillis() + 4_500;
        TestWaits.await().until(() -> exitTime().agoMillis() >= ago);
        Files.writeString(worker.resolve("work/overwritten"), "again");
        Files.writeString(notify, "checkpoint --step 3 --path late\n", StandardOpenOption.APPEND);
        controller.forget();

        agent(controller);

        assertThat(controller.awaitExited(1, 1, 0).getAgoMillis()).isGreaterThanOrEqualTo(ago);
        assertThat(controller.said())
                .filteredOn(FromAgent::hasCheckpoint)
                .extracting(said -> said.getCheckpoint().getReport().getPath())
                .containsOnly(worker.resolve("work/kept").toString());
    }

    @Test
    void reportsWorkersThatEndedWhileNoAgentLived() throws Exception {
        FakeController controller = controller(60_000);
        Process first = agentProcess(controller.listenOnLoopback());
        controller.awaitRegistration(1);
        Path go = directory.resolve("go");
        String saves =
                "while [ ! -e "
                        + go
                        + " ]; do sleep 0.02; done; f=$STOKER_CHECKPOINT_DIR/c; echo 1 > $f;"
                        + " echo checkpoint --path $f >> $STOKER_NOTIFY; ";
        controller.start(1, 1, 0, script(saves + "touch -t 200001010000 $STOKER_NOTIFY; exit 4"));
        controller.start(3, 1, 0, script(saves));
        controller.start(2, 1, 0, script("sleep 1000"));
        long ends = controller.awaitStarted(1, 1, 0).getPid();
        long late = controller.awaitStarted(3, 1, 0).getPid();
        long killed = controller.awaitStarted(2, 1, 0).getPid();

        first.destroyForcibly().waitFor();
        Files.createFile(go);
        Processes.awaitGone(ends);
        new io.stoker.agent.process.TestSignals().killGroup(killed);
        Processes.awaitGone(killed);
        Processes.awaitGone(late);
        // A lease that ended when this machine started: after the first one saved, before the last.
        Files.writeString(directory.resolve("lease"), "nobody 0\n");
        controller.forget();
        agent(controller);

        assertThat(controller.awaitRegistration(1).getRunningList())
                .extracting(RunningWorker::getJobId)
                .containsExactly(1L, 2L, 3L);
        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(4);
        controller.awaitExited(3, 1, 0);
        assertThat(controller.said())
                .filteredOn(said -> said.hasCheckpoint())
                .extracting(said -> said.getCheckpoint().getJobId())
                .containsOnly(1L);
        WorkerExited lost = controller.awaitExited(2, 1, 0);
        assertThat(lost.getCause()).isEqualTo("NODE");
        assertThat(lost.getMessage()).isEqualTo("killed with the agent or machine");
    }

    @Test
    void knowsThatAnotherBootEndedItsWorkers() throws Exception {
        FakeController controller = controller(60_000);
        Agent first = agent(controller);
        controller.awaitRegistration(1);
        controller.start(1, 1, 0, script("sleep 1000"));
        long pid = controller.awaitStarted(1, 1, 0).getPid();
        first.close();
        Path spec = directory.resolve("workers/1.1.0/spec");
        Files.writeString(spec, Files.readString(spec).replaceFirst("boot .*", "boot another"));
        Path lease = Files.writeString(directory.resolve("lease"), "nobody 0\n");
        Files.setLastModifiedTime(
                lease, FileTime.fromMillis(System.currentTimeMillis() - 7_200_000));
        controller.forget();

        agent(controller);
        WorkerExited exited = controller.awaitExited(1, 1, 0);
        new io.stoker.agent.process.TestSignals().killGroup(pid);

        assertThat(exited.getCause()).isEqualTo("NODE");
        assertThat(exited.getMessage()).contains("restarted");
        assertThat(exited.getAgoMillis()).isGreaterThan(7_000_000);
    }

    @Test
    void repeatsReportsUntilTheyAreSeenEvenAfterItsOwnRestart() {
        FakeController controller = controller(60_000);
        controller.acknowledges(false);
        Agent first = agent(controller);
        controller.awaitRegistration(1);
        controller.start(1, 1, 0, script("exit 3"));
        long report = controller.awaitExited(1, 1, 0).getReport();

        first.close();
        controller.forget();
        controller.acknowledges(true);
        Agent second = agent(controller);
        WorkerExited again = controller.awaitExited(1, 1, 0);

        assertThat(again.getCode()).isEqualTo(3);
        assertThat(again.getReport()).isEqualTo(report);
        // Two heartbeats on, it has read the acknowledgement as well.
        controller.await("heartbeat 3", m -> m.getHeartbeat().getSequence() == 3);
        second.close();
        controller.forget();
        agent(controller);
        controller.await("heartbeat 2", m -> m.getHeartbeat().getSequence() == 2);
        assertThat(controller.said()).noneMatch(FromAgent::hasExited);
    }

    @Test
    void keepsWorkersThroughARestartOfTheController() throws Exception {
        FakeController controller = controller(20_000);
        Agent agent = agent(controller);
        controller.awaitRegistration(1);
        Path go = directory.resolve("go");
        controller.start(1, 1, 0, script("while [ ! -e " + go + " ]; do sleep 0.02; done; exit 6"));
        controller.start(2, 1, 0, script("sleep 1000"));
        long pid = controller.awaitStarted(2, 1, 0).getPid();

        controller.die();
        TestWaits.await().untilAsserted(() -> assertThat(agent.registered()).isFalse());
        Files.createFile(go);
        TestWaits.await().untilAsserted(() -> assertThat(agent.running()).hasSize(1));
        controller.forget();
        controller.comeBack();
        var registration = controller.awaitRegistration(1);

        assertThat(registration.getRunningList())
                .extracting(RunningWorker::getJobId)
                .containsExactly(1L, 2L);
        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(6);
        assertThat(Processes.alive(pid)).isTrue();
    }

    @Test
    void stopsItsWorkersBeforeItsLeaseIsOver() throws Exception {
        FakeController controller = controller(2_000);
        Agent agent = agent(controller);
        controller.awaitRegistration(1);
        controller.start(1, 1, 0, script("trap '' TERM; while true; do sleep 0.05; done"));
        controller.start(2, 1, 0, JobSpec.named("inside").withWorkload(Workload.sleep(100_000)));
        long pid = controller.awaitStarted(1, 1, 0).getPid();
        controller.awaitStarted(2, 1, 0);

        controller.die();
        Processes.awaitGone(pid);
        TestWaits.await().untilAsserted(() -> assertThat(agent.running()).isEmpty());
        controller.forget();
        controller.comeBack();

        assertThat(controller.awaitExited(1, 1, 0).getCause()).isEqualTo("NODE");
        assertThat(controller.awaitExited(2, 1, 0).getCause()).isEqualTo("NODE");
    }

    @Test
    void refusesADirectoryThatAnotherAgentUses() {
        FakeController controller = controller(60_000);
        agent(controller);

        assertThatThrownBy(() -> agent(controller))
                .hasMessageContaining("another agent uses " + directory);
    }

    @Test
    void refusesADirectoryThatCannotBeMade() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        FakeController controller = controller(60_000);
        ManagedChannel channel = controller.channel();
        open.add(channel::shutdownNow);

        assertThatThrownBy(
                        () -> Agent.start(AgentConfig.of("node-1", file.resolve("below")), channel))
                .hasMessageContaining("data directory")
                .hasMessageContaining("name another one");
    }

    @Test
    void runsBuiltInWorkAndKeepsItsLog() {
        FakeController controller = controller(60_000);
        agent(controller);
        controller.awaitRegistration(1);
        controller.start(1, 1, 0, builtin("torch_cnn", "size", "16", "iterations", "5"));
        controller.start(2, 1, 0, builtin("no_such_work"));
        controller.start(3, 1, 0, builtin("matrix", "size", "-4"));
        controller.start(4, 1, 0, JobSpec.named("inside").withWorkload(Workload.sleep(1)));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();
        assertThat(controller.log(1, 1, 0)).contains("step 1/5 loss=", "step 5/5 loss=");
        WorkerExited unknown = controller.awaitExited(2, 1, 0);
        assertThat(unknown.getCode()).isEqualTo(127);
        assertThat(unknown.getMessage()).contains("no executor 'no_such_work'", "sleep");
        assertThat(controller.awaitExited(3, 1, 0).getMessage())
                .contains("size: expected 1 to", "-4");
        assertThat(controller.awaitExited(4, 1, 0).getCode()).isZero();
        assertThat(directory.resolve("workers/4.1.0")).doesNotExist();
        assertThat(controller.readLog(4, 1, 0, 0, 10).getKnown()).isTrue();
    }

    @Test
    void cancelsBuiltInWork() {
        FakeController controller = controller(60_000);
        agent(controller);
        controller.awaitRegistration(1);
        controller.start(1, 1, 0, builtin("fault", "mode", "hang"));
        controller.start(2, 1, 0, builtin("compute", "iterations", "100000000"));
        controller.start(3, 1, 0, JobSpec.named("inside").withWorkload(Workload.sleep(100_000)));
        for (int job = 1; job <= 3; job++) {
            controller.awaitStarted(job, 1, 0);
            controller.stop(job, 1, 0, Cause.CANCELLED, 10_000);
        }

        for (int job = 1; job <= 3; job++) {
            assertThat(controller.awaitExited(job, 1, 0).getCause()).isEqualTo("CANCELLED");
        }
    }

    private static JobSpec builtin(String executor, String... parameters) {
        TreeMap<String, String> named = new TreeMap<>();
        for (int i = 0; i < parameters.length; i += 2) {
            named.put(parameters[i], parameters[i + 1]);
        }
        return JobSpec.named("inside").withWorkload(new Workload.Builtin(executor, named));
    }
}
