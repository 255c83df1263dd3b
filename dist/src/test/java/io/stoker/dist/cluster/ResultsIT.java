package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A result follows its job from node to node, and outlives them.
@Timeout(300)
class ResultsIT {
    private static final String LIST = "cd $STOKER_INPUT_DIR; grep -r . . | sort";

    @TempDir private Path folder;

    private SeparateNodes cluster(String... nodes) {
        return new SeparateNodes(folder, UnaryOperator.identity(), nodes);
    }

    /// {@return a job that has written files on n1, and goes on elsewhere once it has to}
    private String halfDone(SeparateNodes cluster, String keys) {
        String job =
                cluster.submit(
                        "checkpoint: {resumes: true, signal: none, grace: 1s}" + keys,
                        """
                        if [ $STOKER_ATTEMPT = 0 ]; then
                          echo 1 | tee notes $STOKER_OUTPUT_DIR/{first,old,rows}
                          while [ -d %s -a ! -e %<s/over ]; do sleep 0.1; done
                        else
                          echo 2 | tee -a notes $STOKER_OUTPUT_DIR/{second,rows}
                          rm -f $STOKER_OUTPUT_DIR/old
                        fi
                        """
                                .formatted(folder));
        cluster.awaitText("open, on n1", "job", job);
        cluster.awaitText("1", "logs", job);
        cluster.start("n2");
        return job;
    }

    private static String read(SeparateNodes cluster, String job) {
        String reader = cluster.submit("dependencies: afterok:" + job, LIST);
        assertThat(cluster.end(reader)).as(cluster.run("job", reader)).isEqualTo("COMPLETED");
        return cluster.run("logs", reader);
    }

    @Test
    void anAttemptOnAnotherNodeContinuesTheFiles() {
        try (SeparateNodes cluster = cluster("n1")) {
            String job = halfDone(cluster, "");

            cluster.run("drain", "n1");
            cluster.run("requeue", job);
            assertThat(cluster.end(job)).isEqualTo("COMPLETED");
            cluster.lose("n1");

            assertThat(read(cluster, job))
                    .isEqualTo("./first:1\n./notes:1\n./notes:2\n./rows:1\n./rows:2\n./second:2\n");
            cluster.run("cp", job + ":", "got");
            assertThat(folder.resolve("got").toFile().list())
                    .containsOnly("first", "notes", "rows", "second");
        }
    }

    @Test
    void withoutItsFirstNodeAResultIsPartialUntilThatReturns() throws IOException {
        try (SeparateNodes cluster = cluster("n1")) {
            String job = halfDone(cluster, "");
            cluster.lose("n1");
            assertThat(cluster.end(job)).isEqualTo("COMPLETED");
            String reader = cluster.submit("dependencies: afterok:" + job, LIST);

            assertThat(cluster.run("job", job))
                    .contains("partial: the files of attempt 1 on node n1");
            assertThat(cluster.run("why", reader)).contains("accept-partial " + job);
            assertThat(cluster.shell().run("cp", job + ":", "got").err()).contains("--partial");
            cluster.run("cp", "--partial", job + ":", "got");
            assertThat(folder.resolve("got").toFile().list())
                    .containsOnly("notes", "rows", "second");
            assertThat(cluster.end(cluster.submit("dependencies: afterany:" + job, LIST)))
                    .isEqualTo("COMPLETED");

            Files.createFile(folder.resolve("over"));
            cluster.start("n1");

            assertThat(cluster.end(reader)).isEqualTo("COMPLETED");
            assertThat(cluster.run("logs", reader)).contains("./first:1", "./second:2", "./rows:2");
        }
    }

    @Test
    void anAcceptedPartLetsTheReaderStart() {
        try (SeparateNodes cluster = cluster("n1")) {
            String job = halfDone(cluster, "");
            cluster.lose("n1");
            cluster.end(job);

            assertThat(cluster.shell().run("accept-partial").err())
                    .contains("such as `stoker accept-partial 12`");
            assertThat(cluster.shell().run("accept-partial", job).err())
                    .contains("is now what can be read of it");

            assertThat(read(cluster, job)).isEqualTo("./notes:2\n./rows:2\n./second:2\n");
        }
    }

    @Test
    void aRequeueKeepsTheEarlierResultAndResumesOnlyIfAsked() {
        try (SeparateNodes cluster = cluster("n1")) {
            String job =
                    cluster.submit(
                            "retries: 0",
                            "echo $((STOKER_ATTEMPT + 1)) >> $STOKER_OUTPUT_DIR/rows");
            cluster.end(job);

            cluster.run("requeue", "--resume", job);
            assertThat(read(cluster, job)).isEqualTo("./rows:1\n./rows:2\n");
            cluster.run("requeue", job);
            assertThat(read(cluster, job)).isEqualTo("./rows:3\n");

            cluster.run("cp", "--attempt", "1", job + ":rows", "first");
            assertThat(folder.resolve("first")).hasContent("1");
        }
    }

    @Test
    void aNodeLeavesOnlyAfterItsResultsHaveMoved() {
        try (SeparateNodes cluster = cluster("n1")) {
            String job =
                    cluster.submit("retries: 0", "echo 1 | tee notes > $STOKER_OUTPUT_DIR/model");
            cluster.end(job);

            cluster.run("decommission", "--no-wait", "n1");
            cluster.awaitText("sealed: 2 files (4 B) on n1", "job", job);
            assertThat(cluster.run("nodes")).contains("n1");
            cluster.start("n2");

            cluster.awaitText("sealed: 2 files (4 B) on n2", "job", job);
            assertThat(read(cluster, job)).isEqualTo("./model:1\n./notes:1\n");
            cluster.run("delete-outputs", job);
            assertThat(cluster.outputs("n2").resolve(job + ".copies")).isEmptyDirectory();
        }
    }

    @Test
    void aResultOnASuspendedNodeIsWholeAndEvenAnOptionalReaderGetsIt() {
        try (SeparateNodes cluster = cluster("n1")) {
            String job = cluster.submit("retries: 0", "echo 1 > $STOKER_OUTPUT_DIR/a; exit 1");
            cluster.awaitText("sealed", "job", job);
            cluster.pool("n1", true);
            cluster.start("n2");
            cluster.suspend("n1");

            assertThat(cluster.run("job", job)).contains("sealed: 1 file (2 B) on n1");
            assertThat(cluster.shell().run("decommission", "n1").err())
                    .startsWith("error: node n1: it is suspended with the only copy");
            cluster.run("drain", "n1");
            assertThat(cluster.run("job", job))
                    .contains("sealed: the files of attempt 1 on node n1 cannot be read");
            cluster.run("undrain", "n1");

            String reader = cluster.submit("dependencies: afternotok:" + job, LIST);
            assertThat(cluster.run("why", reader)).contains("waits for a node that has a part");
            cluster.resume("n1");

            assertThat(cluster.end(reader)).isEqualTo("COMPLETED");
            assertThat(cluster.run("logs", reader)).isEqualTo("./a:1\n");
        }
    }

    @Test
    void theStoreKeepsAResultWithoutAnyNode() throws IOException {
        Path store = folder.resolve("store");
        try (var cluster =
                new SeparateNodes(
                        folder,
                        all -> all.with(Setting.RESULT_STORE, store.toString(), "test"),
                        "n1")) {
            String job =
                    cluster.submit(
                            "retries: 0",
                            "cd $STOKER_OUTPUT_DIR; head -c 20000001 /dev/urandom > a; ln a b; seq 9 > c; md5sum a b c > sums");
            cluster.end(job);

            cluster.run("decommission", "--no-wait", "n1");
            cluster.awaitText("on resultStore", "job", job);

            cluster.run("cp", job + ":", "got");
            assertThat(Files.isSameFile(folder.resolve("got/a"), folder.resolve("got/b"))).isTrue();
            cluster.start("n2");
            assertThat(
                            cluster.end(
                                    cluster.submit(
                                            "dependencies: afterok:" + job,
                                            "cd $STOKER_INPUT_DIR; md5sum -c sums")))
                    .isEqualTo("COMPLETED");
            cluster.run("delete-outputs", job);
            assertThat(store).isEmptyDirectory();
        }
    }

    @Test
    void aSharedFolderIsReadInPlaceOnEveryNode() {
        Path shared = folder.resolve("shared");
        try (var cluster =
                new SeparateNodes(
                        folder,
                        all -> all.with(Setting.NODE_OUTPUTS, shared.toString(), "test"),
                        "n1")) {
            String plain = cluster.submit("retries: 0", "echo 1 > $STOKER_OUTPUT_DIR/a");
            String beside = cluster.submit("retries: 0", "echo 1 | tee b > $STOKER_OUTPUT_DIR/a");
            cluster.run("wait", plain, beside);
            cluster.start("n2");
            cluster.lose("n1");

            String reader =
                    cluster.submit("dependencies: afterok:" + plain, "echo $STOKER_INPUT_DIR");
            cluster.end(reader);

            assertThat(cluster.run("logs", reader).strip())
                    .isEqualTo(shared.resolve(plain).toString());
            assertThat(read(cluster, beside)).isEqualTo("./a:1\n./b:1\n");
            assertThat(shared.resolve(beside + ".views")).isNotEmptyDirectory();
        }
    }
}
