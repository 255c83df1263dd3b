package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node dies with everything on it, and the job goes on elsewhere from what it saved.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class CheckpointsIT {
    @TempDir private Path folder;

    private String submit(Shell shell, String file) throws Exception {
        Path job = Files.writeString(folder.resolve("job.yaml"), file);
        Shell.Ran ran = shell.run("submit", job.toString(), "--parsable");
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private static void await(Shell shell, String job, String text) {
        TestWaits.await()
                .untilAsserted(() -> assertThat(shell.run("job", job).out()).contains(text));
    }

    @Test
    void aJobOutlivesItsNodeAndGoesOnFromItsCheckpoint() throws Exception {
        try (TwoNodes cluster = TwoNodes.impatient(folder, 1)) {
            Shell shell = new Shell(folder).set("STOKER_SERVER", cluster.url());
            // It fits n1 exactly, so that the job that saves finds room on n2 only.
            String other = submit(shell, "name: other\ngpus: 1\nrun: [sleep, '60']\n");
            await(shell, other, "n1");
            String train =
                    submit(
                            shell,
                            """
                            name: train
                            gpus: 1
                            run: |
                              if [ -n "$STOKER_RESUME_FROM" ]; then
                                echo "on $STOKER_NODE from $(cat "$STOKER_RESUME_FROM/model")"
                                exit 0
                              fi
                              echo $$ > %s/pid
                              mkdir -p "$STOKER_CHECKPOINT_DIR/step-7"
                              echo "step 7 of $STOKER_NODE" > "$STOKER_CHECKPOINT_DIR/step-7/model"
                              stoker-notify checkpoint --step 7 --path "$STOKER_CHECKPOINT_DIR/step-7"
                              exec sleep 60
                            """
                                    .formatted(folder));
            await(shell, train, "on n1, n2");
            shell.run("cancel", other);

            assertThat(shell.run("mark-lost", "n2").err()).contains("n2 is up");
            cluster.loseSecond();
            long worker = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
            ProcessHandle.of(worker).ifPresent(ProcessHandle::destroyForcibly);
            // Both nodes are on one disk here: what n2 had must not be found there.
            Files.move(folder.resolve("n2"), folder.resolve("gone"));
            // Its agent announced the stop, so the leader would wait for it.
            org.awaitility.Awaitility.await()
                    .until(() ->
                            !shell.run("node", "n2", "-o", "json")
                                    .out()
                                    .matches("(?s).*\"state\": ?\"UP\".*"));
            assertThat(shell.run("mark-lost", "n2").out()).contains("node n2 is lost");

            await(shell, train, "COMPLETED");
            assertThat(shell.run("logs", train).out()).contains("on n1 from step 7 of n2");
        }
    }
}
