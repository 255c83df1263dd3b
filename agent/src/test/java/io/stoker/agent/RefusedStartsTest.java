package io.stoker.agent;

import static io.stoker.agent.AgentProcessTest.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Workload;
import io.stoker.protocol.proto.WorkerExited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which failures tell the controller that another node may be able to start the program.
class RefusedStartsTest {
    @TempDir private Path directory;
    private final FakeController controller = new FakeController(600_000, 100);
    private ManagedChannel channel;
    private Agent agent;

    @BeforeEach
    void startAgent() throws IOException {
        channel = controller.channel();
        agent =
                Agent.start(
                        AgentConfig.of(
                                        "localhost",
                                        Files.createDirectory(directory.resolve("data")))
                                .withVirtualGpus(2),
                        channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private static JobSpec program(Path file) {
        return JobSpec.named("job").withWorkload(new Workload.Exec(List.of(file.toString())));
    }

    private static JobSpec batch(String text) {
        return script(text).withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1));
    }

    private long lastJob;

    private WorkerExited run(JobSpec spec) {
        controller.start(++lastJob, 1, 0, spec);
        return controller.awaitExited(lastJob, 1, 0);
    }

    private Path executable(String name, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text),
                PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void whatThisNodeLacksIsRefused() {
        assertThat(
                        List.of(
                                program(directory.resolve("none")),
                                script("true").withWorkingDirectory("/no/such/folder"),
                                batch("#!/no/such/shell\ntrue\n")))
                .map(this::run)
                .allMatch(exit -> exit.getRefused() && exit.getCause().equals("USER_ERROR"));
    }

    @Test
    void soIsWhatOnlyTheWorkersOwnProcessFinds() throws IOException {
        Path interpreter = executable("python", "#!/no/such/loader\n");

        WorkerExited exit = run(program(executable("train", "#!" + interpreter + "\n")));

        assertThat(exit.getRefused()).isTrue();
        assertThat(exit.getCode()).isEqualTo(127);
    }

    @Test
    void aProgramThatRanOrCanRunNowhereIsNot() throws IOException {
        assertThat(
                        List.of(
                                script("exit 126"),
                                batch("#!/bin/sh\nno-such-command\n"),
                                program(executable("dos", "#!/bin/sh\r\n"))))
                .map(this::run)
                .allMatch(exit -> !exit.getRefused() && exit.getCode() != 0);
    }
}
