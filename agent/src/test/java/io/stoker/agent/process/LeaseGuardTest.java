package io.stoker.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.TestWaits;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerLimits;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the real guard, with this JVM as its agent.
class LeaseGuardTest {
    private static final long NEVER = Long.MAX_VALUE;

    @TempDir Path data;

    private final List<Process> started = new ArrayList<>();

    private GuardTable table;
    private LeaseGuard guard;

    @BeforeEach
    void createTable() {
        table = new GuardTable(data.resolve("workers"));
    }

    @AfterEach
    void killAll() throws InterruptedException {
        if (guard != null) {
            guard.handOver(false);
        }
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

    private WorkerKey row(int job, long stopAt, long graceMillis, long extraMillis) {
        var key = new WorkerKey(job, job, 0);
        table.add(key);
        table.limit(key, new WorkerLimits(stopAt, Cause.TIMEOUT, graceMillis, 0, extraMillis));
        return key;
    }

    /// {@return the guard's process id}
    private long guard(long leaseEndsAt) throws IOException {
        table.publish(leaseEndsAt, true);
        guard = new LeaseGuard(data, table, new Cgroups.None("a test"));
        TestWaits.await().until(() -> Files.exists(data.resolve("lease")));
        return Long.parseLong(Files.readString(data.resolve("lease")).strip().split(" ")[2]);
    }

    private static void awaitEnd(long pid) {
        TestWaits.await().until(() -> ProcessHandle.of(pid).isEmpty());
    }

    private static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    @Test
    void sparesOnlyWorkersThatMayOutliveTheLease() throws Exception {
        Process spared = worker("1.1.0", "true");
        Process plain = worker("2.2.0", "true");

        row(1, NEVER, 0, 3_600_000);
        WorkerKey expired = row(2, NEVER, 0, 0);
        Process unlisted = worker("3.3.0", "true");
        guard(LeaseGuard.now());

        assertThat(exitCode(plain)).isEqualTo(137);
        assertThat(exitCode(unlisted)).isEqualTo(137);
        assertThat(table.publish(NEVER, true)).containsExactly(expired);
        TestWaits.await().until(() -> LeaseGuard.expired(data, expired));
        assertThat(WorkerDirectory.of(data.resolve("workers"), expired).claim())
                .as("a late shim can still start")
                .isFalse();
        assertThat(spared.waitFor(1, TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void enforcesTimeLimitsAndEndsWithTheLastWorker() throws Exception {
        Process obeys = worker("1.1.0", "true");
        Process ignores = worker("2.2.0", "trap '' TERM");
        Process unlimited = worker("1.1.01", "true");

        row(1, 0, NEVER, 0);
        row(2, 0, 0, 0);
        long pid = guard(NEVER);
        table.close();

        assertThat(exitCode(obeys)).isEqualTo(143);
        assertThat(exitCode(ignores)).isEqualTo(137);
        assertThat(LeaseGuard.timedOut(data, new WorkerKey(1, 1, 0))).isTrue();
        assertThat(unlimited.isAlive()).isTrue();
        unlimited.destroy();
        awaitEnd(pid);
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

        row(1, 0, NEVER, 0);
        guard(NEVER);

        assertThat(exitCode(script)).isEqualTo(143);
    }

    @Test
    void killsAWorkerByItsGroupWhileItsFilesBlockAndItsEnvironmentIsUnknown() throws Exception {
        Process worker =
                worker(
                        "1.1.0",
                        "cd ${STOKER_NOTIFY%/*}; mkfifo pid ended lease-expired; exec setsid env -i sh -c 'echo; read -r _'");
        table.started(row(1, NEVER, 0, 500), worker.pid());

        guard(LeaseGuard.now());

        assertThat(exitCode(worker)).isEqualTo(137);
    }

    @Test
    void theNextAgentReadsTheLeaseFromTheGuardAndThenReplacesIt() throws Exception {
        Process worker = worker("1.1.0", "true");
        long pid = guard(LeaseGuard.now() + 3_600_000);
        guard.handOver(true);
        Files.writeString(data.resolve("lease"), table.agent() + " 0 " + pid + "\n");

        assertThat(LeaseGuard.leftMillis(data).orElseThrow()).isBetween(1L, 3_600_100L);
        createTable();
        guard(NEVER);
        awaitEnd(pid);
        assertThat(worker.isAlive()).isTrue();
    }
}
