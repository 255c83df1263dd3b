package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands say what they know, with real workers on two nodes.
@Timeout(240)
class AnswersIT {
    @TempDir private static Path data;
    private static TwoNodes cluster;
    @TempDir private Path folder;

    @BeforeAll
    static void start() {
        cluster = TwoNodes.start(data);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void cancelAll() {
        assertThat(run("cancel --mine").code()).isZero();
    }

    private Shell shell() {
        return new Shell(folder).set("STOKER_SERVER", cluster.url());
    }

    private Shell.Ran run(String line) {
        return shell().run(line.split(" "));
    }

    private Shell.Ran submit(String file, String flags) throws IOException {
        Files.writeString(folder.resolve("job.yaml"), file);
        return run("submit job.yaml " + flags);
    }

    private String submit(String file) throws IOException {
        Shell.Ran ran = submit(file, "--parsable");
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private void await(String line, String text) {
        TestWaits.await().until(() -> run(line).out(), out -> out.contains(text));
    }

    @Test
    void aJobSaysThatItShowsOnlyTheFirstLineOfItsScript() throws IOException {
        String two = submit("{held: true, run: \"cd data\\nls\\n\"}");
        String one = submit("{held: true, run: \"ls | wc\\n\"}");

        assertThat(run("job " + two).out()).contains(" cd data  (line 1 of 2)\n");
        assertThat(run("job " + one).out()).contains(" ls | wc\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--wait", "--follow"})
    void aWorkflowEndsWithTheCodeOfItsFirstFailure(String flag) throws IOException {
        Shell.Ran ran =
                submit(
                        """
                        name: flow
                        jobs:
                          a: {run: "true"}
                          b: {needs: [a], retries: 0, run: "echo 'ValueError: no data'; exit 9"}
                          c: {needs: [b], run: "true"}
                          d: {needs: {c: afterany}, run: "true"}
                          e: {needs: {b: afternotok}, run: "true"}
                        """,
                        flag);

        assertThat(ran.code()).as(ran.err()).isEqualTo(9);
        assertThat(ran.err())
                .contains("(c) skipped", "(d) completed", "(e) completed", "workflow flow failed");
        assertThat(ran.out() + ran.err()).containsOnlyOnce("ValueError: no data");
    }

    @Test
    void aJobForFailuresDoesNotFailItsWorkflow() throws IOException {
        Shell.Ran ran =
                submit(
                        "{name: ok, jobs: {a: {run: 'true'}, b: {needs: {a: afternotok}, run: 'true'}}}",
                        "--wait");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.err()).contains("(b) skipped", "workflow ok completed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--wait", "--follow"})
    void refusesToWaitForASchedule(String flag) throws IOException {
        Shell.Ran ran = submit("{name: daily, schedule: '0 3 * * *', run: 'true'}", flag);

        assertThat(ran.code()).as(ran.err()).isEqualTo(2);
        assertThat(ran.err()).contains("nothing to wait for");
        assertThat(run("schedule delete daily").code()).isNotZero();
    }

    @Test
    void scaleAndRollbackWaitUntilTheReplicasAreReady() throws IOException {
        Path gate = Files.createFile(folder.resolve("gate"));
        String file =
                """
                kind: Service
                name: gated
                gpus: 0
                cpus: 0.1
                env: {VERSION: "%s"}
                workdir: %s
                run: 'until [ -e gate ]; do sleep 0.1; done; exec python3 -m http.server -b $STOKER_HOST $PORT'
                readiness: {http: /, period: 200ms}
                rollout: {minReady: 0s}
                """;
        assertThat(submit(file.formatted(1, folder), "--wait").code()).isZero();
        assertThat(submit(file.formatted(2, folder), "--wait").code()).isZero();

        for (String line :
                List.of("service rollback gated --wait", "service scale gated 2 --wait")) {
            Files.delete(gate);
            Shell.Running waiting = shell().start(line.split(" "));
            TestWaits.await().until(() -> waiting.err().toString().contains("replicas ready"));
            assertThat(waiting.end()).as(line).isNotDone();

            Files.createFile(gate);

            assertThat(waiting.end().join().code()).as(line).isZero();
            assertThat(run("service gated").out()).as(line).contains("gated: READY");
        }
        assertThat(run("service gated").out()).contains("2 of 2 replicas ready, revision 1");
        assertThat(run("service delete gated").code()).isZero();
    }

    @Test
    void usageOfMineLeavesOutOtherUsers() throws IOException {
        for (String user : List.of("carol", "dave")) {
            String file = "{user: %s, gpus: 1, run: sleep 0.1}".formatted(user);
            assertThat(submit(file, "--wait").code()).isZero();
        }
        assertThat(submit("{gpus: 1, run: sleep 0.1}", "--wait").code()).isZero();
        String me =
                run("jobs -a --mine -o json")
                        .out()
                        .replaceFirst("(?s).*?\"user\": \"(.*?)\".*", "$1");
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(run("usage -o csv").out())
                                .contains("\ncarol,", "\ndave,", "\n" + me + ","));

        assertThat(run("usage --mine -o csv").out()).hasLineCount(2).contains("\n" + me + ",");
    }

    @Test
    void countsTheGpusOfEachUser() throws IOException {
        String ada = submit("{user: ada, gpus: 0.5, array: 0-0, run: sleep 600}");
        String bob = submit("{user: bob, workers: 2, gpus: 1, run: sleep 600}");

        await("gpus --by-user -o csv", "user,gpus,jobs\nbob,2,1\nada,0.5,1\n");
        assertThat(run("gpus --by-user -o json").out()).contains("\"heldGpuMilli\": 2000");
        assertThat(run("gpus --by-user --free").code()).isEqualTo(ExitCode.USAGE);
        run("cancel " + ada + " " + bob);
    }

    @Test
    void listsWaitingJobsInTheSchedulersOrder() throws IOException {
        submit("{name: full, workers: 2, gpus: 2, run: sleep 600}");
        await("job full", "RUNNING");
        String held = submit("{gpus: 1, priority: high, held: true, run: 'true'}");
        String low = submit("{name: last, gpus: 1, priority: low, run: 'true'}");
        String array = submit("{gpus: 1, array: 0-4, run: 'true'}");
        String high = submit("{gpus: 1, priority: high, run: 'true'}");

        assertThat(run("jobs --next -o name").out().replace("job/", "").lines())
                .containsExactly(high, array, low, held);
        assertThat(run("why " + high).out()).contains("position 1 in its queue");
        assertThat(run("jobs --next --grep last -o name").out()).isEqualTo("job/" + low + "\n");
        assertThat(run("jobs --next --state RUNNING").code()).isEqualTo(ExitCode.USAGE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wait held",
                "logs held -f",
                "wait heldarray",
                "logs heldarray -f",
                "port-forward held 80",
                "run --begin +1h --detach-on-interrupt --no-stdin -- true",
                "submit --begin +1h --wait -- true"
            })
    void whateverWaitsSaysWhy(String line) throws IOException {
        submit("{name: held, held: true, run: 'true'}");
        submit("{name: heldarray, held: true, array: 0-1, run: 'true'}");

        Shell.Running waiting = shell().start(line.split(" "));

        TestWaits.await().until(() -> waiting.err().toString().contains(" is pending: "));
        run("cancel --mine");
        assertThat(waiting.end().join().err()).containsOnlyOnce(" is pending: ");
    }

    @Test
    void waitingForAServiceSaysWhy() throws IOException {
        submit(
                "{name: all, workers: 2, gpus: 2, preemption: {preemptible: false}, run: sleep 600}");
        await("job all", "RUNNING");
        submit("{kind: Service, name: web, gpus: 1, run: sleep 600}");

        Shell.Running waiting = shell().start("service", "wait", "web");

        TestWaits.await().until(() -> waiting.err().toString().contains(" is pending: "));
        run("service delete web");
        assertThat(waiting.end().join().code()).isNotZero();
    }

    private void sparse(String name, long bytes) throws IOException {
        Files.createDirectories(folder.resolve(name).resolveSibling(""));
        try (var file = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            file.setLength(bytes);
        }
    }

    @Test
    void refusesBeforeItReadsAnUpload() throws IOException {
        sparse("large/imagenet/part", 5L << 30);
        sparse("fits/weights", 5 << 20);

        for (String flags : List.of("--upload large", "--upload large --dry-run")) {
            assertThat(submit("run: ls", flags).err())
                    .contains("at most 4.0 GiB", "imagenet/ (5.0 GiB)");
        }
        for (String file :
                List.of(
                        "{upload: fits, gpu: 1, run: ls}",
                        "{upload: fits, queue: none, run: ls}",
                        "{upload: fits, gpus: 64, run: ls}",
                        "{name: two, jobs: {a: {upload: fits, run: ls}, b: {upload: large, run: ls}}}")) {
            Shell.Ran ran = submit(file, "--parsable");
            assertThat(ran.code()).as(file).isNotZero();
            assertThat(ran.err()).as(file).doesNotContain(": sent ");
        }
    }

    @Test
    void aRepeatedSubmissionReadsItsUploadAgain() throws IOException {
        sparse("code/weights", 5 << 20);
        String flags = "--upload code --parsable --idempotency-key repeated";
        String id = submit("run: ls", flags).out();

        Shell.Ran again =
                shell().set("XDG_CACHE_HOME", folder.resolve("other").toString())
                        .run(("submit job.yaml " + flags).split(" "));

        assertThat(again.out()).as(again.err()).isNotEmpty().isEqualTo(id);
    }

    @Test
    void namesLinksWhoseTargetsAreNotSent() throws IOException {
        sparse("code/main", 1);
        sparse("code/ignored", 1);
        Files.writeString(folder.resolve("code/.gitignore"), "ignored\n");
        Files.createSymbolicLink(folder.resolve("code/a"), Path.of("../data"));
        Files.createSymbolicLink(folder.resolve("code/b"), Path.of("main"));
        Files.createSymbolicLink(folder.resolve("code/c"), Path.of("ignored"));

        assertThat(submit("run: ls", "--upload code").err())
                .contains("has them: a -> ../data, c -> ignored\n");
    }

    @Test
    void theFilterForPendingJobsHasWaitingTasksAndNoOthers() throws IOException {
        String id = submit("{name: sweep, gpus: 1, array: 0-9%2, run: sleep 600}");
        TestWaits.await().until(() -> run("tasks sweep").out().split("RUNNING").length == 3);
        assertThat(run("cancel " + id + "_[5-6]").out()).hasLineCount(2);

        assertThat(run("jobs --state PENDING").out()).hasLineCount(2).contains(id + "_[2-4,7-9]");
        assertThat(run("jobs --state PENDING -o name --limit 2").err()).contains("2 of 6");
        assertThat(run("jobs --state RUNNING -o name").out()).hasLineCount(2);
        assertThat(run("gpus").out()).contains(id + "_0 sweep");
        assertThat(run("why " + (Long.parseLong(id) + 1)).out()).startsWith("Job " + id + "_0");
        String pending = run("jobs --state PENDING -o name").out();
        assertThat(run("cancel " + pending.strip().replace('\n', ' ')).out()).hasLineCount(6);
        assertThat(run("job sweep").out()).contains("10, 2 running, 8 cancelled");
        assertThat(run("cancel " + id + "_[8-10]").err())
                .contains("has the indices 0-9%2, found 10");
        assertThat(run("cancel " + id + "_[0-9%2]").out())
                .isEqualTo("job " + id + " (sweep) cancelled\n");
    }

    @Test
    void everyVerbTakesAName() throws IOException {
        submit("{name: vit, run: 'echo x > $STOKER_OUTPUT_DIR/x; echo ready; sleep 600'}");
        await("logs vit", "ready");

        for (String line :
                List.of(
                        "exec vit -- true",
                        "ssh vit -- true",
                        "eff vit",
                        "profile vit",
                        "cp vit:x .",
                        "update vit --time 1h",
                        "events --job vit",
                        "decision --job vit",
                        "requeue vit",
                        "cancel vit")) {
            Shell.Ran ran = run(line);
            assertThat(ran.code()).as(line + ": " + ran.err()).isZero();
        }
        assertThat(run("wait vit").code()).isEqualTo(ExitCode.ENDED_BADLY);
    }

    @Test
    void aChangeNeedsANameThatIsUnique() throws IOException {
        String first = submit("{name: twin, held: true, run: 'true'}");
        String second = submit("{name: twin, held: true, run: 'true'}");

        assertThat(run("cancel twin").err())
                .contains("named twin: %s (PENDING), %s (PENDING)".formatted(second, first));
        assertThat(run("logs twin").err())
                .contains("job " + second + " has no log yet; it is pending: held", " -f`");
        run("cancel " + second);
        assertThat(run("release twin").out()).contains("job " + first);
        assertThat(run("requeue twin").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void listsMyJobs() throws IOException {
        submit("{name: own, held: true, run: 'true'}");
        String other = submit("{name: theirs, user: bob, held: true, run: 'true'}");

        for (String line : List.of("jobs --mine", "jobs --user me")) {
            assertThat(run(line).out()).contains("own", "waiting ").doesNotContain("theirs");
        }
        run("cancel --mine");
        assertThat(run("cancel " + other).code()).isZero();
    }

    @Test
    void aJobsPageHasItsRequestsLimitsAndLastLines() throws IOException {
        submit(
                """
                name: crash
                cpus: 0.5
                memory: 256MiB
                time: {limit: 2h}
                idleTimeout: 30m
                retries: {max: 3, backoff: {first: 1h, max: 1h}}
                run: 'echo KeyError: label; exit 1'
                """);
        await("jobs", "failed once");

        assertThat(run("jobs").out()).contains("code 1");
        assertThat(run("job crash").out())
                .contains(
                        "0.5 CPUs, 256 MiB memory",
                        "time limit 2h",
                        "idle limit 30m",
                        "1 of 3 used")
                .endsWith("  KeyError: label\n");
    }

    @Test
    void sortsTasksWithNotANumberLast() throws IOException {
        String id =
                submit(
                        "{name: losses, matrix: {L: [nan, '0.3', '0.1', '2']}, run: 'echo step 1/1 loss=$L; sleep 600'}");
        await("tasks losses --sort loss --limit 1", id + "_2");
        TestWaits.await().until(() -> run("tasks losses -o csv").out().split(",1,").length == 5);

        assertThat(run("tasks losses --sort loss -o name").out().replace("job/" + id + "_", ""))
                .isEqualTo("2\n1\n3\n0\n");
        assertThat(run("tasks losses --sort=-loss -o name").out().replace("job/" + id + "_", ""))
                .isEqualTo("3\n1\n2\n0\n");
        assertThat(run("tasks losses --sort los").err()).contains("expected one of L, loss");
    }

    @Test
    void aProgressBarIsOneLine() throws IOException {
        Files.writeString(
                folder.resolve("bar.sh"),
                """
                #!/bin/sh
                echo begin
                awk 'BEGIN { for (i = 1; i <= 40000; i++) printf "\\r%d/40000 |##############################|", i }'
                printf '\\nend\\n'
                """);
        String id = run("submit bar.sh --parsable --wait").out().strip();
        String array = run("submit bar.sh --parsable --wait --array 0-0").out().strip();
        String last = "40000/40000 |##############################|\n";

        assertThat(run("logs " + id + " --tail 3").out()).isEqualTo("begin\n" + last + "end\n");
        assertThat(run("logs " + id + " --grep ^1234/").out())
                .isEqualTo(last.replaceFirst("40000", "1234"));
        assertThat(run("logs " + array).out().replace("[" + array + "_0] ", ""))
                .isEqualTo("begin\n" + last + "end\n");
    }

    @Test
    void saysWhatAMistakeMeans() throws IOException {
        Files.writeString(folder.resolve(".env"), "CUDA_VISIBLE_DEVICES=3\n");

        assertThat(submit("run: ls", "--env-file .env").err())
                .contains("error: ", "CUDA_VISIBLE_DEVICES counts the worker's own GPUs");
        for (String line :
                List.of(
                        "submit --gpus 1 python3 train.py",
                        "submit python3 train.py --lr 3",
                        "run python3 train.py")) {
            assertThat(run(line).err()).as(line).contains("Put `--` before a command");
        }
    }
}
