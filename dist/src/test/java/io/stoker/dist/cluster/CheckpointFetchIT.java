package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `stoker cp --checkpoint`, on nodes that share no disk.
class CheckpointFetchIT {
    @TempDir Path folder;

    private void awaitCopy(SeparateNodes cluster, String job, String into) {
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(cluster.shell().run("cp", "--checkpoint", job + ":", into).err())
                                .contains("Copied"));
    }

    @Test
    void aGangsPartsComeFromAllItsNodes() {
        try (var cluster = new SeparateNodes(folder, settings -> settings, "n1", "n2")) {
            String job =
                    cluster.submit(
                            "workers: 2; gpus: 2",
                            """
                            d=$STOKER_CHECKPOINT_DIR/step-10; mkdir $d; echo part$STOKER_RANK > $d/shard$STOKER_RANK
                            stoker-notify checkpoint --step 10 --part $STOKER_RANK/2 --path $d
                            sleep 600\
                            """);
            awaitCopy(cluster, job, "running");
            assertThat(folder.resolve("running/shard0")).hasContent("part0");
            assertThat(folder.resolve("running/shard1")).hasContent("part1");

            cluster.run("cancel", job);
            cluster.end(job);
            cluster.run("cp", "--checkpoint", job + ":shard1", "one");
            assertThat(folder.resolve("one")).hasContent("part1");
            assertThat(cluster.shell().run("cp", "--checkpoint", job + ":other", "x").err())
                    .contains("'other': expected a file or folder");
        }
    }

    @Test
    void aCheckpointPathIsReadInPlaceUnlessItLeadsOut() throws IOException {
        Path saves = Files.createDirectory(folder.resolve("saves"));
        try (var cluster = new SeparateNodes(folder, settings -> settings, "n1")) {
            String job =
                    cluster.submit(
                            "checkpoint: {path: %s}".formatted(saves),
                            """
                            echo weights > $STOKER_CHECKPOINT_DIR/model.pt
                            stoker-notify checkpoint --step 1 --path $STOKER_CHECKPOINT_DIR/model.pt\
                            """);
            cluster.end(job);
            awaitCopy(cluster, job, "got");
            assertThat(folder.resolve("got/model.pt")).hasContent("weights");

            Files.delete(saves.resolve("model.pt"));
            Files.createSymbolicLink(saves.resolve("model.pt"), folder.resolve("job.yaml"));
            assertThat(cluster.shell().run("cp", "--checkpoint", job + ":", "out").err())
                    .contains("is outside the folders");

            String none =
                    cluster.submit(
                            "dependencies: afterok:%s; inputs: none".formatted(job),
                            "test -z \"${STOKER_INPUT_DIR:-}\"");
            assertThat(cluster.end(none)).isEqualTo("COMPLETED");
            assertThat(cluster.shell().run("cp", "--checkpoint", none + ":", "x").err())
                    .contains("it has reported no checkpoint");
        }
    }
}
