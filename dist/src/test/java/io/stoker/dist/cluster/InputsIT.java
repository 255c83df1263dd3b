package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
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

    @Test
    void aWorkflowStepWithInputsNoneWaitsButGetsNoFiles() throws IOException {
        Files.writeString(
                folder.resolve("flow.yaml"),
                """
                name: order
                jobs:
                  write: {run: 'echo 1 > $STOKER_OUTPUT_DIR/a; touch %s/written'}
                  plain: {needs: [write], retries: 0, run: 'test -f $STOKER_INPUT_DIR/a'}
                  none:
                    needs: [write]
                    inputs: none
                    retries: 0
                    run: test -e %<s/written && test -z "${STOKER_INPUT_DIR-}"
                """
                        .formatted(folder));

        Shell.Ran ran = shell().run("submit", "flow.yaml", "--wait");

        assertThat(ran.code()).as(ran.err()).isZero();
    }

    private String completed(String keys, String run) throws IOException {
        Shell.Ran ran = submit(keys, run, "--wait");
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private String log(String keys, String run) throws IOException {
        return shell().run("logs", completed(keys, run)).out();
    }

    private static List<String> copiesOf(String job) {
        String[] names = data.resolve("n2/agent/inputs").toFile().list();
        return Stream.of(names).filter(name -> name.startsWith(job + ".")).toList();
    }

    private static String on(String node) {
        return "nodeSelector: {hostname: %s}".formatted(node);
    }

    private static String after(String job, String node) {
        return "dependencies: 'afterok:%s', %s".formatted(job, on(node));
    }

    @Test
    void inputsOfSeveralNodesArriveWithWhatLayBesideTheCode() throws IOException {
        String far =
                completed(on("n1"), "echo x > own; cd $STOKER_OUTPUT_DIR; mkdir a; echo 1 > a/far");
        String near = completed(on("n2"), "echo 2 > $STOKER_OUTPUT_DIR/near");

        assertThat(
                        log(
                                after(far + ":" + near, "n2"),
                                "IFS=:; for d in $STOKER_INPUT_DIRS; do cd $d; grep -r . . | sort; done"))
                .isEqualTo("./a/far:1\n./own:x\n./near:2\n");
        assertThat(copiesOf(near)).isEmpty();
    }

    @Test
    void eachWorkerOfAGangSeesAllThatAGangWrote() throws IOException {
        String gang =
                completed(
                        "workers: 2, gpus: 2",
                        "cd $STOKER_OUTPUT_DIR; echo $RANK | tee both > r$RANK");

        completed(
                "workers: 2, gpus: 2, dependencies: 'afterok:%s'".formatted(gang),
                "cd $STOKER_INPUT_DIR && test $(cat both both.rank-1 r0 r1 | tr -cd 01) = 0101");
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
    void aDeletedResultFailsItsReaderWhateverTheCommandNames() throws IOException {
        String job = completed(on("n1"), "echo 1 > $STOKER_OUTPUT_DIR/a");
        assertThat(shell().run("delete-outputs", job).code()).isZero();

        Shell.Ran reader = submit(after(job, "n2"), "echo ran", "--wait");

        assertThat(reader.code()).isNotZero();
        assertThat(reader.err()).contains("is gone", "delete-outputs");
    }

    @Test
    void theOutputsOfManyTasksAreDeletedTogether() throws Exception {
        String job = completed("array: 1-9", "echo 1 > $STOKER_OUTPUT_DIR/a");
        String tasks = job + "_[1-8]";
        Views views = cluster.controller().views();
        TestWaits.await()
                .until(() ->
                        views.resources(JobResult.KIND, JobResult.class).stream()
                                .filter(one -> one.arrayId() == Long.parseLong(job))
                                .flatMap(JobResult::parts)
                                .allMatch(Part::isSealed));
        long before = views.index();

        Shell.Ran accepted = shell().run("accept-partial", tasks);
        Shell.Ran deleted = shell().run("delete-outputs", tasks, "99999");

        // One for each command; the leader may add some of its own.
        assertThat(views.index() - before).isBetween(2L, 7L);
        assertThat(accepted.err().lines().filter(line -> line.contains("lacks a part"))).hasSize(8);
        assertThat(deleted.err()).contains("99999");
        assertThat(shell().run("cp", job + "_8:a", "a").err()).contains("delete-outputs");
        assertThat(shell().run("cp", job + "_9:a", "a").code()).isZero();
    }

    @Test
    void aCopyEqualsItsOriginalAndIsMadeOnce() throws IOException {
        String job =
                completed(
                        on("n1"),
                        "cd $STOKER_OUTPUT_DIR; mkdir -m 750 d empty; echo 1 > d/f; ln d/f same; ln -s $PWD/d/f link; echo 2 > $(printf \"n\\351\"); chmod 510 d/f; echo 3 > holes; truncate -s 1T holes; touch -d 2020-01-02 d/f d");
        String describe =
                "cd $STOKER_INPUT_DIR; cat link; test $(stat -c %b holes) -lt 99; find . -mindepth 1 ! -type l -printf \"%p %m %T@\\n\" | sort | cat -v; stat -c \"%s %h\" holes same";

        String copy = log(after(job, "n2"), describe);

        assertThat(copy).isEqualTo(log(after(job, "n1"), describe)).contains("./nM-i 644", "2 2");
        assertThat(log(after(job, "n2"), describe)).isEqualTo(copy);
        assertThat(copiesOf(job)).hasSize(1);
    }

    @Test
    void closedFilesArriveWithTheirModes() throws IOException {
        String job =
                completed(
                        on("n1"),
                        "cd $STOKER_OUTPUT_DIR; mkdir d; echo 1 | tee f > d/f; chmod 000 f d");

        assertThat(log(after(job, "n2"), "cd $STOKER_INPUT_DIR; stat -c %a f d"))
                .isEqualTo("0\n0\n");
        assertThat(shell().run("cp", job + ":", "got").code()).isZero();
        assertThat(Files.getPosixFilePermissions(folder.resolve("got/f"))).isEmpty();
        assertThat(folder.resolve("got/d/f")).hasContent("1");
    }

    @Test
    void aChangedFileReachesNoReaderAndNoUser() throws IOException {
        String job = completed(on("n1"), "echo good > $STOKER_OUTPUT_DIR/a");
        TestWaits.await().until(() -> shell().run("job", job).out().contains("sealed: 1 file"));
        Path file = data.resolve("n1/agent/outputs/" + job + "/a");
        FileTime time = Files.getLastModifiedTime(file);
        Files.setLastModifiedTime(Files.writeString(file, "evil\n"), time);

        for (String node : List.of("n1", "n2")) {
            assertThat(submit(after(job, node), "true", "--wait").err())
                    .contains("'a' was changed");
        }
        assertThat(shell().run("cp", job + ":", "got").err()).contains("'a' was changed");
        assertThat(folder.resolve("got/a")).doesNotExist();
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
        assertThat(copiesOf(job)).isEmpty();
    }

    @Test
    void aJobAfterAFailureRunsAndIsToldOfTheLostNode() throws IOException {
        try (TwoNodes own = TwoNodes.start(folder.resolve("own"))) {
            Shell shell = new Shell(folder).set("STOKER_SERVER", own.url());
            Files.writeString(
                    folder.resolve("write.yaml"),
                    "{retries: 0, %s, run: 'touch $STOKER_OUTPUT_DIR/a; exit 3'}"
                            .formatted(on("n2")));
            Files.writeString(
                    folder.resolve("read.yaml"),
                    "{dependencies: 'afterany:1', %s, run: 'test ! -e $STOKER_INPUT_DIR/a'}"
                            .formatted(on("n1")));
            shell.run("submit", "write.yaml", "--wait");
            own.loseSecond();
            shell.run("mark-lost", "n2");
            TestWaits.await().until(() -> shell.run("nodes").out().contains("lost"));

            assertThat(shell.run("submit", "read.yaml", "--wait").code()).isZero();
            assertThat(shell.run("logs", "2").out()).contains("is partial", "node n2");
        }
    }
}
