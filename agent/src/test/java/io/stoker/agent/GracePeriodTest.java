package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.container.Engine;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.OutputRules;
import io.stoker.model.StopRules;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A stopped worker ends when its last process has ended. Real processes, with and without cgroups.
@ParameterizedClass(name = "cgroups: {0}")
@ValueSource(booleans = {true, false})
@Slow
class GracePeriodTest {

    /// Longer than any wait of these tests: a worker that needs KILL fails its test.
    private static final long GRACE_MILLIS = 120_000;

    /// Saves on a signal. The save takes a moment, and lasts as long as the file `hold` exists.
    private static final String SAVER =
            """
            save() {
              echo saving
              sleep 0.4 || echo interrupted
              while [ -e hold ]; do sleep 0.05 || echo interrupted; done
              "$NOTIFY" checkpoint --step 7 --path /saved
              echo saved
              exit 0
            }
            NOTIFY=$(command -v stoker-notify || echo true)
            trap save TERM USR1
            echo ready
            while :; do sleep 0.05 & wait $!; done
            """;

    private final boolean cgroups;
    private final FakeController controller = new FakeController(600_000, 100);
    private final ManagedChannel channel = controller.channel();
    private @TempDir Path directory;
    private Agent agent;

    GracePeriodTest(boolean cgroups) {
        this.cgroups = cgroups;
    }

    @BeforeEach
    void startAgent() {
        AgentConfig config =
                AgentConfig.of("localhost", directory.resolve("agent"))
                        .withVirtualGpus(2)
                        .withConfinement(Confinement.withImages(directory.resolve("images")));
        controller.forget();
        agent =
                Agent.start(
                        cgroups ? config : config.withControlGroups(directory.resolve("none")),
                        channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(0);
        channel.shutdownNow();
        controller.close();
    }

    private static JobSpec job(String run) {
        return AgentProcessTest.script("cat > saver <<'END'\n" + SAVER + "END\n" + run + "\n:");
    }

    private void start(JobSpec job) {
        controller.start(FakeController.order(1, 1, 0, job, List.of("localhost"), 0b11, 0).build());
        controller.awaitStarted(1, 1, 0);
        awaitLines("ready", 1);
    }

    private List<String> log() {
        return controller.log(1, 1, 0).lines().toList();
    }

    private void awaitLines(String line, int count) {
        TestWaits.await()
                .until(this::log, lines -> lines.stream().filter(line::equals).count() >= count);
    }

    private Path work(String file) {
        return directory.resolve("agent/workers/1.1.0/work").resolve(file);
    }

    private long child() throws IOException {
        return Long.parseLong(Files.readString(work("child")).strip());
    }

    private void stopAndExpectSave(Cause cause) {
        controller.stop(1, 1, 0, cause, GRACE_MILLIS);

        assertThat(controller.awaitExited(1, 1, 0).getCause()).isEqualTo(cause.name());
        assertThat(log()).contains("saved").doesNotContain("interrupted");
    }

    @ParameterizedTest
    @EnumSource(names = {"CANCELLED", "TIMEOUT", "PREEMPTED"})
    void reportsACheckpointFromTheGracePeriodBeforeTheExit(Cause cause) {
        start(job("sh saver"));

        stopAndExpectSave(cause);

        assertThat(controller.said())
                .filteredOn(message -> message.hasCheckpoint() || message.hasExited())
                .first()
                .matches(FromAgent::hasCheckpoint);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true | sh saver",
                "sh saver & wait",
                "setsid sh saver & wait",
                "(setsid sh saver &); sleep 1000",
                "env -i setsid sh saver & wait",
                "bash -c 'set -m; sh saver & wait'",
                "trap : TERM; setsid sh saver",
                // A launcher that forwards TERM, as torchrun does, and one that does not.
                "trap 'sleep 0.2; kill -TERM -$!; wait' TERM; RANK=5 setsid sh saver & wait",
                "trap exit TERM; RANK=5 setsid sh saver & wait"
            })
    void everyProcessGetsOneTermAndTimeToSave(String run) {
        start(job(run));

        stopAndExpectSave(Cause.CANCELLED);

        assertThat(log()).containsOnlyOnce("saving");
    }

    @Test
    void aScriptMayForwardTheCheckpointSignalAndExit() {
        start(
                job("trap 'kill -USR1 $!' USR1; sh saver & wait")
                        .withStop(new StopRules("USR1", GRACE_MILLIS)));

        stopAndExpectSave(Cause.PREEMPTED);
    }

    @Test
    void checkpointSignalTermReachesAProgramWithAnOutputFile() {
        start(
                job("sh saver")
                        .withStop(new StopRules("TERM", GRACE_MILLIS))
                        .withOutput(new OutputRules("out", false)));

        stopAndExpectSave(Cause.PREEMPTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh saver", "srun sh -c 'sh saver; :'", "srun setsid -w sh saver"})
    void batchScriptsAndTheirStepsSave(String run) {
        start(job(run).withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1)));

        stopAndExpectSave(Cause.TIMEOUT);
    }

    @Test
    void aCancelledStepSavesBeforeSrunReturns() {
        String run =
                """
                srun sh -c 'sh saver; :' &
                until [ -e cancel ]; do sleep 0.05; done
                kill $!; wait $! || echo returned\
                """;
        start(job(run).withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1)));

        assertThat(work("cancel").toFile().mkdir()).isTrue();
        controller.awaitExited(1, 1, 0);

        assertThat(log()).containsSubsequence("saved", "returned");
    }

    @Test
    void ranksSaveWhenAnotherRankFails() {
        String run =
                """
                [ "$RANK" = 0 ] && { until [ -e fail ]; do sleep 0.05; done; exit 3; }
                sh -c "$SAVER"; :\
                """;
        start(
                AgentProcessTest.script("SAVER=$(cat <<'END'\n" + SAVER + "END\n)\n" + run)
                        .withStop(new StopRules("", GRACE_MILLIS))
                        .withLaunch(new LaunchRules(LaunchRules.Launcher.RANKS, 2)));

        assertThat(work("fail").toFile().mkdir()).isTrue();

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(3);
        assertThat(log()).contains("saved");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "TERM"})
    @Tag("system")
    void aProgramInAContainerSaves(String checkpointSignal) throws IOException {
        Path busybox = Path.of("/usr/bin/busybox");
        assumeTrue(Engine.find("").works() && Files.exists(busybox), "needs runc and busybox");
        Path programs = Files.createDirectories(directory.resolve("images/small/bin"));
        Files.copy(busybox, programs.resolve("busybox"));
        for (String name : List.of("sh", "cat", "sleep")) {
            Files.createSymbolicLink(programs.resolve(name), Path.of("busybox"));
        }
        JobSpec job = job("sh saver").withStop(new StopRules(checkpointSignal, GRACE_MILLIS));
        start(job.withLaunch(job.launch().withImage("small")));

        stopAndExpectSave(Cause.PREEMPTED);
    }

    @Test
    void anAdoptedWorkerSaves() {
        start(job("sh saver"));
        agent.close();
        startAgent();

        stopAndExpectSave(Cause.CANCELLED);
    }

    @Test
    void aSaveSurvivesAnAgentRestartAndTheRepeatedStopOrder() throws IOException {
        start(job(": > hold; sh saver"));
        controller.stop(1, 1, 0, Cause.CANCELLED, GRACE_MILLIS);
        awaitLines("saving", 1);
        agent.close();
        startAgent();
        assertThat(agent.running()).hasSize(1);
        controller.stop(1, 1, 0, Cause.TIMEOUT, GRACE_MILLIS);
        Path stopped = work("../stopped");
        TestWaits.await().untilAsserted(() -> assertThat(stopped).hasSize("TIMEOUT".length()));

        Files.delete(work("hold"));

        stopAndExpectSave(Cause.TIMEOUT);
        assertThat(controller.said()).anyMatch(FromAgent::hasCheckpoint);
    }

    @Test
    void aSaveThatTheLeaseGuardBeganSurvivesTheAgentsReturn() throws Exception {
        start(job(": > hold; sh saver"));
        long shim = controller.awaitStarted(1, 1, 0).getPid();
        agent.close();
        // What the guard does at a time limit; it leaves an agent in a live JVM alone.
        Files.createFile(work("../timed-out"));
        new ProcessBuilder("sh", "-c", "kill -TERM -" + shim).start().waitFor();
        startAgent();
        TestWaits.await()
                .until(
                        () -> controller.said().stream().filter(FromAgent::hasHeartbeat).count(),
                        heartbeats -> heartbeats > 10);
        controller.stop(1, 1, 0, Cause.TIMEOUT, GRACE_MILLIS);
        TestWaits.await().until(() -> Files.exists(work("../stage")) || agent.running().isEmpty());

        Files.delete(work("hold"));

        stopAndExpectSave(Cause.TIMEOUT);
    }

    @Test
    void theGracePeriodEndsAfterARestartWithoutANewOrder() throws IOException {
        start(job(": > hold; sh saver & echo $! > child; wait"));
        controller.stop(1, 1, 0, Cause.CANCELLED, 1_500);
        awaitLines("saving", 1);
        agent.close();
        startAgent();

        controller.awaitExited(1, 1, 0);

        assertThat(Processes.alive(child())).isFalse();
    }

    @Test
    void reportsTheExitOnlyAfterKillHasEndedEveryProcess() throws IOException {
        start(job(": > hold; env -i setsid sh -c 'echo $$ > child; . ./saver' & wait"));

        controller.stop(1, 1, 0, Cause.CANCELLED, 300);

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(143);
        assertThat(Processes.alive(child())).isFalse();
    }

    @Test
    void aWorkerThatEndsByItselfLeavesNoProcessOnItsGpus() throws IOException {
        start(
                job(
                        """
                        setsid sh -c 'echo $$ > child; exec sleep 1000' &
                        until [ -s child ]; do sleep 0.05; done; echo ready\
                        """));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();
        assertThat(Processes.alive(child())).isFalse();
    }

    @Test
    void aShellInAnotherSessionGetsTermBeforeItsChildEnds() {
        start(
                job(
                        """
                        cat > parent <<'END'
                        trap 'exit 0' TERM
                        sh -c 'echo ready; exec sleep 1000'
                        echo continued
                        END
                        for _ in $(seq 40); do setsid sh parent & done; wait\
                        """));
        awaitLines("ready", 40);

        controller.stop(1, 1, 0, Cause.CANCELLED, GRACE_MILLIS);

        controller.awaitExited(1, 1, 0);
        assertThat(log()).doesNotContain("continued");
    }
}
