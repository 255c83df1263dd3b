package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.cgroup.Isolation;
import io.stoker.agent.os.Trees;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.agent.sandbox.PrivateShm;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.policy.PolicySpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a task finds of the task before it, with real mounts.
class TaskLeftoversTest {
    private final FakeController controller = new FakeController(60_000, 100);
    private ManagedChannel channel;
    private Path top;
    private Agent agent;
    private long job = 10;

    @BeforeEach
    void start() throws IOException {
        assumeTrue(PrivateShm.works() && Isolation.probe().processes(), "only root may mount");
        top = Files.createTempDirectory(Path.of("/var/tmp"), "stoker-slots");
        Files.setAttribute(top, "unix:mode", 0755);
        startAgent();
    }

    private void startAgent() {
        channel = controller.channel();
        AgentConfig config = AgentConfig.of("node-1", top);
        agent = Agent.start(config.withConfinement(Confinement.asUser("nobody")), channel);
        TestWaits.await().until(agent::registered);
    }

    @AfterEach
    void stop() throws IOException {
        if (agent != null) {
            agent.closeAndStopWorkers(100);
            channel.shutdownNow();
            Trees.delete(top);
        }
        controller.close();
    }

    private void start(long array, String script) {
        JobSpec spec =
                AgentProcessTest.script(script).toBuilder()
                        .environment(new TreeMap<>(Map.of(PolicySpec.PRIVATE_SHM_VARIABLE, "true")))
                        .task(Optional.of(new ArrayTask(array, (int) ++job, 100, 0, 99, 0)))
                        .build();
        controller.start(job, 1, 0, spec);
    }

    private String run(long array, String script) {
        start(array, script);
        controller.awaitExited(job, 1, 0);
        return controller.log(job, 1, 0).strip();
    }

    /// {@return the folder that has held a task's `/dev/shm`}
    private Path slotOf(long task) throws IOException {
        return Files.readSymbolicLink(top.resolve("workers/%d.1.0/shm-link".formatted(task)))
                .getParent()
                .getParent();
    }

    @Test
    void aTaskHasASlotWhichEndsWhenNoOtherFollows() throws IOException {
        assertThat(run(1, "touch /dev/shm/a && rm /dev/shm/a && echo used")).isEqualTo("used");

        Path slot = slotOf(11);
        assertThat(slot.getFileName().toString()).startsWith(".stoker-job-kept-");
        TestWaits.await().until(() -> Files.notExists(slot));
    }

    @Test
    void aTaskFindsNoFileAndNoProcessOfTheOneBefore() throws IOException {
        run(1, "touch /dev/shm/.left left $TMPDIR/left");
        assertThat(slotOf(11)).doesNotExist();
        run(1, "setsid env -i sh -c 'sleep 0.5; touch /dev/shm/late' &");

        assertThat(run(1, "sleep 1; find /dev/shm . $TMPDIR/ -name '*left' -o -name late"))
                .isEmpty();
    }

    @Test
    void runningTasksShareNothing() {
        start(1, "touch /dev/shm/later; echo written; sleep 600");
        TestWaits.await().until(() -> controller.log(11, 1, 0).contains("written"));

        assertThat(run(1, "ls -A /dev/shm")).isEmpty();
    }

    @Test
    void theNextAgentDeletesTheSlotOfATaskThatWentOn() throws IOException {
        start(1, "touch /dev/shm/kept; echo written; sleep 600");
        TestWaits.await().until(() -> controller.log(11, 1, 0).contains("written"));
        agent.close();
        channel.shutdownNow();
        startAgent();
        assertThat(slotOf(11).resolve("files/kept")).exists();

        controller.stop(11, 1, 0, Cause.CANCELLED, 100);
        controller.awaitExited(11, 1, 0);

        assertThat(slotOf(11)).doesNotExist();
    }
}
