package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Opens a data directory and a backup that `stoker up` of version 0.1.0 (commit c0a9fa77) wrote.
///
/// The directory has a snapshot, the log after it, the audit log, and the agent's journal, worker
/// output and checkpoint store. Job 1 waits in a paused queue and job 1002 has completed. Job 1003
/// saved a checkpoint and is held; its next attempt prints that checkpoint.
@Timeout(360)
class ReleasedDataIT {

    @TempDir private Path folder;

    @BeforeEach
    void unpack() throws IOException {
        unpack("/data-0.1.0.zip", folder);
    }

    static void unpack(String resource, Path folder) throws IOException {
        try (var zip =
                new ZipInputStream(
                        Objects.requireNonNull(
                                ReleasedDataIT.class.getResourceAsStream(resource)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.resolveSibling("."));
                Files.write(file, zip.readAllBytes());
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    @Test
    void theJournalReplaysToTheRecordedState() {
        assertThat(output(new Shell(folder), "replay", "data"))
                .contains("from the snapshot after command 11", "same state 898fd2a23874");
    }

    @Test
    void theDataDirectoryOpensAndAJobResumesFromItsStoredCheckpoint() throws Exception {
        // Only the checkpoint store can then supply the file.
        Files.delete(folder.resolve("data/agent/checkpoints/1003/step-7"));
        try (LiveProcess up =
                LiveProcess.start(
                        "up",
                        folder,
                        "--data-dir",
                        "data",
                        "--gpus",
                        "2",
                        "--name",
                        "n1",
                        "--job-user",
                        "shared")) {
            Shell admin = up.shell();
            assertRecordedState(up);
            assertThat(output(admin, "audit", "show")).contains("reservations");
            output(admin, "audit", "verify", "data");

            output(admin, "reservation", "delete", "demo");
            output(admin, "release", "1003");
            TestWaits.await()
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> output(admin, "job", "1003"), job -> job.contains("COMPLETED"));

            assertThat(output(admin, "logs", "1003")).contains("resumed with weights-of-step-7");
            assertThat(output(admin, "logs", "1002")).contains("hello from 0.1.0");
        }
    }

    @Test
    void theBackupRestores() throws Exception {
        assertThat(output(new Shell(folder), "restore", "cluster.backup", "--data-dir", "restored"))
                .contains("Restored 3 jobs, 1 node and 3 queues");
        output(new Shell(folder), "token", "resume", "--all", "--data-dir", "restored");

        try (LiveProcess controller =
                LiveProcess.start("controller", folder, "--data-dir", "restored")) {
            assertRecordedState(controller);
        }
    }

    /// Asks with a token that version 0.1.0 issued.
    private void assertRecordedState(LiveProcess server) throws IOException {
        Shell ada =
                new Shell(folder)
                        .set("STOKER_SERVER", server.url())
                        .set("STOKER_TOKEN", Files.readString(folder.resolve("ada.token")).strip());
        assertThat(output(ada, "jobs", "--all"))
                .containsPattern("1 +large +paused +ana +PENDING")
                .containsPattern("1002 +hello +research +ana +COMPLETED")
                .containsPattern("1003 +train +default +ana +PENDING");
        assertThat(output(ada, "job", "1003")).contains("step 7, 18 bytes");
        assertThat(output(ada, "queue", "show", "research")).contains("weight 3", "2 GPUs");
        assertThat(output(ada, "schedule", "list")).contains("yearly");
        assertThat(output(ada, "reservation", "list")).contains("demo");
        assertThat(output(ada, "power", "list", "-o", "json")).contains("40000");
    }

    static String output(Shell shell, String... words) {
        Shell.Ran ran = shell.run(words);
        assertThat(ran.code()).as("%s: %s", String.join(" ", words), ran.err()).isZero();
        return ran.out();
    }
}
