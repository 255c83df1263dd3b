package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Jobs read the outputs of those before them, on two nodes that share no disk.
@Timeout(240)
class InputsIT {
    private static final String LIST = "cd $STOKER_INPUT_DIR && grep -r . . | sort";

    @TempDir private static Path data;
    private static TwoNodes cluster;
    @TempDir private Path folder;

    @BeforeAll
    static void start() {
        cluster =
                TwoNodes.start(
                        data,
                        2,
                        SettingsLoader.builtIn(TwoNodes.session(data))
                                .with(Setting.NODE_OUTPUT_LIMIT, "8Mi", "test"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private Shell shell() {
        return new Shell(folder).set("STOKER_SERVER", cluster.url());
    }

    private Shell.Ran submit(String keys, String run, String flag) throws IOException {
        Files.writeString(
                folder.resolve("job.yaml"), "{retries: 0, %s, run: '%s'}".formatted(keys, run));
        return shell().run("submit", "job.yaml", "--parsable", flag);
    }

    private String completed(String keys, String run) throws IOException {
        Shell.Ran ran = submit(keys, run, "--wait");
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private String log(String keys, String run) throws IOException {
        return shell().run("logs", completed(keys, run)).out();
    }

    private static String on(String node) {
        return "nodeSelector: {hostname: %s}".formatted(node);
    }

    private static String after(String job, String node) {
        return "dependencies: 'afterok:%s', %s".formatted(job, on(node));
    }

    @Test
    void inputsOfSeveralNodesArriveWithoutWorkingDirectories() throws IOException {
        String far =
                completed(on("n1"), "echo x > own; cd $STOKER_OUTPUT_DIR; mkdir a; echo 1 > a/far");
        String near = completed(on("n2"), "echo 2 > $STOKER_OUTPUT_DIR/near");

        assertThat(
                        log(
                                after(far + ":" + near, "n2"),
                                "IFS=:; for d in $STOKER_INPUT_DIRS; do cd $d; grep -r . .; done"))
                .isEqualTo("./a/far:1\n./near:2\n");
        assertThat(data.resolve("n2/agent/inputs/" + near)).doesNotExist();
    }

    @Test
    void eachWorkerOfAGangSeesAllThatAGangWrote() throws IOException {
        String gang =
                completed(
                        "workers: 2, gpus: 2",
                        "cd $STOKER_OUTPUT_DIR; echo $RANK | tee both > r$RANK");

        completed(
                "workers: 2, gpus: 2, dependencies: 'afterok:%s'".formatted(gang),
                "cd $STOKER_INPUT_DIR && test $(cat both)$(cat r0)$(cat r1) = 001");
    }

    @Test
    void anArrayArrivesWholeAndATaskAlone() throws IOException {
        String array =
                completed(
                        "array: 1-2, gpus: 2", "echo $STOKER_ARRAY_TASK_ID > $STOKER_OUTPUT_DIR/n");

        for (String node : List.of("n1", "n2")) {
            assertThat(log(after(array, node), LIST)).isEqualTo("./1/n:1\n./2/n:2\n");
            assertThat(log(after(array + "_2", node), LIST)).isEqualTo("./n:2\n");
        }
    }

    @Test
    void aTaskGetsItsCounterpartBeforeTheArrayEnds() throws IOException {
        Path read = folder.resolve("read");
        String array =
                submit(
                                "array: 1-2, " + on("n1"),
                                "echo $STOKER_ARRAY_TASK_ID > $STOKER_OUTPUT_DIR/n; while [ $STOKER_ARRAY_TASK_ID = 2 -a -d %s -a ! -e %s ]; do sleep 0.1; done"
                                        .formatted(folder, read),
                                "--name=first")
                        .out()
                        .strip();

        completed(
                "array: 1-2, dependencies: 'aftercorr:%s', %s".formatted(array, on("n2")),
                "i=$STOKER_ARRAY_TASK_ID; n=$(cat $STOKER_INPUT_DIR/$i/n); touch %s; test $n = $i"
                        .formatted(read));
    }

    @Test
    void aJobThatRanAgainIsCopiedAgain() throws IOException {
        Path word = Files.writeString(folder.resolve("word"), "old");
        Files.writeString(
                folder.resolve("write.sh"),
                "#!/bin/sh\n#SBATCH -w n1\ncp %s $STOKER_OUTPUT_DIR\n".formatted(word));
        String job = shell().run("submit", "write.sh", "--parsable", "--wait").out().strip();
        assertThat(log(after(job, "n2"), LIST)).isEqualTo("./word:old\n");

        Files.writeString(word, "new");
        String again = shell().run("requeue", job).out();

        assertThat(log(after(job, "n2"), LIST)).as(again).isEqualTo("./word:new\n");
    }

    @Test
    void deletedOutputsFailAReaderAndAreNamedToOtherJobs() throws IOException {
        String job = completed(on("n1"), "echo 1 > $STOKER_OUTPUT_DIR/a");
        shell().run("delete-outputs", job);

        for (String node : List.of("n1", "n2")) {
            Shell.Ran reader = submit(after(job, node), "ls $STOKER_INPUT_DIR; true", "--wait");
            assertThat(reader.code()).isEqualTo(126);
            assertThat(reader.err()).contains("are not available", "delete-outputs");
            assertThat(log(after(job, node), "echo ran"))
                    .contains("delete-outputs")
                    .endsWith("ran\n");
        }
    }

    @Test
    void unneededCopiesMakeRoomAndTooLargeAnInputLeavesNothing() throws IOException {
        String write = "head -c %d /dev/zero > $STOKER_OUTPUT_DIR/big";
        String keep = on("n1") + ", keepOutputs: 1h";
        for (int i = 0; i < 2; i++) {
            String job = completed(keep, write.formatted(5_000_000));
            assertThat(log(after(job, "n2"), "wc -c < $STOKER_INPUT_DIR/big"))
                    .isEqualTo("5000000\n");
        }
        String job = completed(keep, write.formatted(9_000_000));

        Shell.Ran reader = submit(after(job, "n2"), LIST, "--wait");

        assertThat(reader.code()).isEqualTo(126);
        assertThat(reader.err()).contains("8 MiB that nodeOutputLimit allows");
        assertThat(data.resolve("n2/agent/inputs/" + job)).isEmptyDirectory();
    }

    @Test
    void aJobAfterAFailureRunsAndIsToldOfTheLostNode() throws IOException {
        try (TwoNodes own = TwoNodes.start(folder.resolve("own"))) {
            Shell shell = new Shell(folder).set("STOKER_SERVER", own.url());
            Files.writeString(
                    folder.resolve("write.yaml"),
                    "{retries: 0, %s, run: 'exit 3'}".formatted(on("n2")));
            Files.writeString(
                    folder.resolve("read.yaml"),
                    "{dependencies: 'afterany:1', %s, run: 'test ! -e $STOKER_INPUT_DIR'}"
                            .formatted(on("n1")));
            shell.run("submit", "write.yaml", "--wait");
            own.loseSecond();
            shell.run("mark-lost", "n2");
            TestWaits.await().until(() -> shell.run("nodes").out().contains("lost"));

            assertThat(shell.run("submit", "read.yaml", "--wait").code()).isZero();
            assertThat(shell.run("logs", "2").out()).contains("node n2, which has them, is down");
        }
    }
}
