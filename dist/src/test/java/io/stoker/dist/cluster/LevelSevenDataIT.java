package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.ReleasedDataIT.output;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Opens a data directory and a backup that `stoker up` of commit c1778c74 wrote, at level 7.
///
/// Job 1 has completed. Job 2 is held, has a selector, and prints a file of its upload. The pool's
/// node gpu-1 joined with 4 GPUs and was suspended. The schedule asks for more GPUs than exist.
@Timeout(180)
@Slow
class LevelSevenDataIT {
    @TempDir private Path folder;

    @BeforeEach
    void unpack() throws IOException {
        ReleasedDataIT.unpack("/data-c1778c74.zip", folder);
    }

    @Test
    void theJournalReplaysToTheRecordedState() {
        assertThat(output(new Shell(folder), "replay", "data"))
                .contains("from the start; 41 events", "same state 38b3b47ae7fa");
    }

    @Test
    void theDataDirectoryOpensAndAJobRunsFromItsStoredUpload() throws Exception {
        try (LiveProcess up =
                start("up", "--data-dir data --gpus 2 --name n1 --node-labels zone=a")) {
            Shell admin = admin(up);
            assertRecordedState(admin);
            output(admin, "audit", "verify", "data");
            output(admin, "reservation", "delete", "demo");
            output(admin, "release", "2");

            assertThat(output(admin, "logs", "2", "-f")).contains("uploaded-text");
            assertThat(output(admin, "logs", "1")).contains("hello from level 7");
        }
    }

    @Test
    void theBackupRestores() throws Exception {
        assertThat(output(new Shell(folder), "restore", "cluster.backup", "--data-dir", "restored"))
                .contains("Restored 2 jobs, 1 node and 1 queue", "1 MISSING");
        output(new Shell(folder), "token", "resume", "--all", "--data-dir", "restored");
        try (LiveProcess controller = start("controller", "--data-dir restored")) {
            assertRecordedState(admin(controller));
        }
    }

    private LiveProcess start(String verb, String options) throws Exception {
        return LiveProcess.start(
                verb,
                folder,
                (options + " --history-retention 3650d --job-user shared").split(" "));
    }

    private Shell admin(LiveProcess server) throws IOException {
        return server.shell()
                .set("STOKER_TOKEN", Files.readString(folder.resolve("data/token")).strip());
    }

    private static void assertRecordedState(Shell admin) {
        assertThat(output(admin, "jobs", "--all"))
                .containsPattern("1 +hello +default +ana +COMPLETED")
                .containsPattern("2 +files .*JobHeldUser");
        assertThat(output(admin, "job", "2", "-o", "json")).contains("zone=a", "sha256:", "web");
        assertThat(output(admin, "service", "show", "chat")).contains("Revisions  2, 1");
        assertThat(output(admin, "pool", "show", "gpu"))
                .contains("gpu-[1-2]", "4 virtual", "1 -> 0: gpu-1 was idle");
        assertThat(output(admin, "reservation", "list")).containsPattern("demo .*2036-01-01T00");
        assertThat(output(admin, "schedule", "list")).contains("large");
        assertThat(output(admin, "prices"))
                .containsPattern("energy +0.12")
                .containsPattern("virtual +2.5");
        assertThat(output(admin, "policy"))
                .containsPattern("order +learned")
                .containsPattern("weights +465dfb3d");
        assertThat(output(admin, "usage", "--by", "user", "--since", "2026-12-01"))
                .containsPattern("ana +1 +0.00 +25.2");
    }
}
