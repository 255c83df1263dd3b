package io.stoker.agent;

import static io.stoker.agent.AgentProcessTest.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.protocol.proto.Register;
import io.stoker.protocol.proto.WorkerExited;
import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// An agent starts on a directory in which one file is damaged. Job 1 has completed, and jobs 2 and
/// 3 ended with the codes 1 and 0 while no agent ran.
class EveryAgentFileDamagedTest {
    private static final long SEED = Long.getLong("stoker.seed", 1);

    @TempDir Path top;

    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;

    @AfterEach
    void stop() {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private Path data() {
        return top.resolve("agent");
    }

    private Register start() {
        controller.forget();
        agent = Agent.start(AgentConfig.of("node-1", data()), channel);
        return controller.awaitRegistration(1);
    }

    private JobSpec job(int id) {
        return script(
                "echo ran | tee -a %1$s/runs-%2$d; until [ -e %1$s/go ]; do sleep 0.02; done; exit %3$d"
                        .formatted(top, id, id == 2 ? 1 : 0));
    }

    /// {@return the node's incarnation} Jobs 2 and 3 still run.
    private String leaveRunning() throws IOException {
        String incarnation = start().getIncarnation();
        controller.start(1, 1, 0, script("echo 42 | tee $STOKER_OUTPUT_DIR/answer"));
        controller.awaitExited(1, 1, 0);
        agent.close();
        FileDamage.copy(data(), top.resolve("older"));
        start();
        for (int id = 2; id <= 3; id++) {
            controller.start(id, 1, 0, job(id));
            controller.awaitRunning(id, "ran");
        }
        agent.close();
        return incarnation;
    }

    private void finish() throws IOException {
        Files.createFile(top.resolve("go"));
        for (String name : List.of("2.1.0", "3.1.0")) {
            var worker = new WorkerDirectory(data().resolve("workers").resolve(name));
            TestWaits.await().until(() -> worker.exitCode().isPresent());
        }
    }

    @ParameterizedTest
    @EnumSource
    void noJobRunsTwiceAndNoFailureBecomesASuccess(FileDamage damage) throws IOException {
        String incarnation = leaveRunning();
        finish();
        Path intact = FileDamage.copy(data(), top.resolve("intact"));
        var random = new Random(SEED);
        for (String name : files(intact)) {
            Trees.delete(data());
            FileDamage.copy(intact, data());
            if (!damage.apply(data().resolve(name), top.resolve("older").resolve(name), random)) {
                continue;
            }
            boolean newIdentity = name.equals("incarnation") && damage == FileDamage.DELETE;

            assertThat(start().getIncarnation().equals(incarnation))
                    .as(name)
                    .isNotEqualTo(newIdentity);

            for (int id = 2; id <= 3; id++) {
                controller.start(id, 1, 0, job(id));
                WorkerExited exit = controller.awaitExited(id, 1, 0);
                String expected = id == 2 ? "USER_ERROR" : "SUCCESS";
                // A worker whose own notes are damaged may count as lost with its node.
                boolean mayBeLost = newIdentity || name.startsWith("workers/" + id);
                assertThat(exit.getCause())
                        .as("%s: %s", name, exit)
                        .isIn(expected, mayBeLost ? "NODE" : expected);
                assertThat(top.resolve("runs-" + id)).as(name).hasContent("ran");
            }
            agent.close();
        }
        start();
    }

    /// One program stands for all in `bin`, which each start installs again.
    private static List<String> files(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .map(file -> data.relativize(file).toString())
                    .filter(name -> !name.startsWith("bin/") || name.equals("bin/stoker-notify"))
                    .filter(name -> !name.startsWith("workers/1."))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void runningWorkersOutliveTheirJournal(FileDamage damage) throws IOException {
        leaveRunning();
        damage.apply(
                data().resolve("agent.journal"),
                top.resolve("older/agent.journal"),
                new Random(SEED));

        start();
        finish();

        assertThat(controller.awaitExited(2, 1, 0).getCode()).isEqualTo(1);
        assertThat(controller.awaitExited(3, 1, 0).getCause()).isEqualTo("SUCCESS");
    }

    @Test
    void anExitCodeThatBecameZeroIsNoSuccess() throws IOException {
        leaveRunning();
        finish();
        Files.writeString(data().resolve("workers/2.1.0/exit"), "0\n");

        start();

        assertThat(controller.awaitExited(2, 1, 0).getMessage()).contains("2.1.0 is damaged");
    }

    @Test
    void aSuccessThatWasNotSyncedBeforeARebootIsRepeated() throws IOException {
        leaveRunning();
        finish();
        Path spec = data().resolve("workers/3.1.0/spec");
        Files.writeString(spec, Files.readString(spec).replaceFirst("boot .*", "boot earlier"));

        start();

        WorkerExited exit = controller.awaitExited(3, 1, 0);
        assertThat(exit.getCause()).isEqualTo("NODE");
        assertThat(exit.getMessage()).contains("restarted before they were synced");
    }

    @Test
    void aNewIdentityEndsTheWorkersOfTheOldOne() throws IOException {
        leaveRunning();
        var worker = new WorkerDirectory(data().resolve("workers/3.1.0"));
        long shim = worker.shim().orElseThrow().pid();
        Files.delete(data().resolve("incarnation"));

        start();

        assertThat(controller.awaitExited(3, 1, 0).getMessage()).contains("new identity");
        TestWaits.await().until(() -> ProcessStat.of(shim).filter(ProcessStat::alive).isEmpty());
    }
}
