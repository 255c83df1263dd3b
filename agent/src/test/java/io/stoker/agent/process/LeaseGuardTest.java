package io.stoker.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the guard's script for an agent that is gone.
class LeaseGuardTest {
    private static final String NEVER = "900000000000000000";

    @TempDir Path data;

    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void killAll() throws InterruptedException {
        for (Process process : started) {
            process.destroyForcibly().waitFor();
        }
    }

    private Process worker(String name, String script) throws IOException {
        Path folder = Files.createDirectories(data.resolve("workers/" + name));
        var builder = new ProcessBuilder("/bin/sh", "-c", script + "; echo; read -r _");
        builder.environment().put("STOKER_NOTIFY", folder.resolve("notify").toString());
        started.add(builder.start());
        assertThat(started.getLast().inputReader().readLine()).isEmpty();
        return started.getLast();
    }

    private Process guard(String lease) throws IOException {
        Files.writeString(data.resolve("lease"), "1.gone " + lease + "\n");
        started.add(
                new ProcessBuilder(
                                "/bin/sh",
                                "-c",
                                LeaseGuard.script(),
                                "guard",
                                data.toString(),
                                "1",
                                "gone")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start());
        return started.getLast();
    }

    private static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    @Test
    void sparesOnlyWorkersThatMayOutliveTheLease() throws Exception {
        Process spared = worker("1.1.0", "true");
        Process plain = worker("2.2.0", "true");

        guard("0\n1.1.0 %1$s %1$s %1$s".formatted(NEVER));

        assertThat(exitCode(plain)).isEqualTo(137);
        assertThat(spared.waitFor(1, TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void enforcesTimeLimitsAndEndsWithTheLastWorker() throws Exception {
        Process obeys = worker("1.1.0", "true");
        Process ignores = worker("2.2.0", "trap '' TERM");
        Process unlimited = worker("1.1.01", "true");

        Process guard = guard("%1$s\n1.1.0 %1$s 0 %1$s\n2.2.0 %1$s 0 0".formatted(NEVER));

        assertThat(exitCode(obeys)).isEqualTo(143);
        assertThat(exitCode(ignores)).isEqualTo(137);
        assertThat(LeaseGuard.timedOut(data, new WorkerKey(1, 1, 0))).isTrue();
        assertThat(unlimited.isAlive()).isTrue();
        unlimited.destroy();
        assertThat(exitCode(guard)).isZero();
    }

    @Test
    void aNewAgentKillsWorkersThatItsJournalLacks() throws Exception {
        Process known = worker("1.1.0", "true");
        Process unknown = worker("2.2.0", "true");

        LeaseGuard.killUnknown(data, Set.of(new WorkerKey(1, 1, 0)));

        assertThat(exitCode(unknown)).isEqualTo(137);
        assertThat(known.isAlive()).isTrue();
    }

    @Test
    void aNewAgentKeepsAWorkerThatTookOverASpare() throws Exception {
        Process promoted = worker("1.1.1000000", "true");
        Process waiting = worker("1.1.1000001", "true");
        var key = new WorkerKey(1, 1, 3);
        WorkerDirectory directory = WorkerDirectory.of(data.resolve("workers"), key);
        Files.createDirectories(directory.path());
        directory.spareName("1.1.1000000");

        LeaseGuard.killUnknown(data, Set.of(key));

        assertThat(exitCode(waiting)).isEqualTo(137);
        promoted.destroy();
        assertThat(exitCode(promoted)).isEqualTo(143);
    }

    @Test
    void aScriptGetsTermBeforeItsChildEnds() throws Exception {
        // The other children keep the guard busy, should it begin with the youngest process.
        Process script =
                worker(
                        "1.1.0",
                        "for _ in $(seq 200); do sleep 60 & done; sh -c 'echo; exec sleep 60'; exit 0");

        guard("%1$s\n1.1.0 %1$s 0 %1$s".formatted(NEVER));

        assertThat(exitCode(script)).isEqualTo(143);
    }
}
