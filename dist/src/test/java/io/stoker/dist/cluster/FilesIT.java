package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Uploads, `workdir`, `--export` and `cp` from the command line, with real workers on two nodes.
@Timeout(240)
class FilesIT {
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

    private Shell shell() {
        return new Shell(folder).set("STOKER_SERVER", cluster.url());
    }

    private void write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
    }

    private Shell.Ran submit(String file, String... flags) throws IOException {
        write("job.yaml", file);
        return shell().run(
                        Stream.concat(
                                        Stream.of("submit", "job.yaml", "--parsable"),
                                        Stream.of(flags))
                                .toArray(String[]::new));
    }

    private String completed(String file) throws IOException {
        Shell.Ran ran = submit(file, "--wait");
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    @Test
    void anUploadReachesEveryWorkerAndEachRetry() throws IOException {
        write("code/.gitignore", "*.bin\n");
        write("code/big.bin", "ignored");
        write(
                "code/src/main.sh",
                "test ! -e ../big.bin && echo $RANK > rank && rm main.sh && test $STOKER_ATTEMPT = 1");
        String job =
                completed(
                        "{upload: code, workdir: src, workers: 2, gpus: 2, retries: 1, run: sh main.sh}");
        for (String rank : List.of("0", "1")) {
            assertThat(shell().run("cp", job + ":src/rank", "r" + rank, "--rank", rank).code())
                    .isZero();
            assertThat(folder.resolve("r" + rank)).hasContent(rank);
        }
        Shell.Ran again = shell().run("run", "--upload", "code", "--", "ls", "src");
        assertThat(again.out()).isEqualTo("main.sh\n");
        assertThat(again.err()).contains("upload code: sent 32 B");
    }

    @Test
    void theIdOfAnotherUsersUploadGivesNothing() throws IOException {
        write("code/secret", "hidden");
        String id =
                shell().run("run", "--upload", "code", "--", "printenv", "STOKER_UPLOAD")
                        .out()
                        .strip();
        assertThat(submit("{upload: '%s', run: cat secret}".formatted(id), "-f").out())
                .contains("hidden");
        Shell.Ran other =
                submit(
                        "{user: bob, retries: 0, upload: '%s', run: cat secret}".formatted(id),
                        "-f");
        assertThat(other.out()).doesNotContain("hidden");
        assertThat(other.err()).contains("no controller has this folder for user 'bob'");
    }

    @Test
    void aWorkerThatIsCancelledWithItsUploadEnds() throws IOException {
        write("code/big", "x".repeat(30_000_000));
        String job = submit("{upload: code, workers: 2, gpus: 2, run: sleep 100}").out().strip();
        assertThat(shell().run("cancel", job).code()).isZero();
        completed("{workers: 2, gpus: 2, run: 'true'}");
    }

    @Test
    void workflowsAndScriptsTakeUploads() throws IOException {
        write("code/name", "ada");
        write("job.sh", "#!/bin/sh\ncat name\n");
        assertThat(shell().run("submit", "job.sh", "--upload", "code", "-f").out()).contains("ada");
        String job =
                submit("{name: flow, jobs: {one: {upload: code, run: cat name}}}").out().strip();
        assertThat(shell().run("logs", job, "-f").out()).contains("ada");
    }

    @Test
    void aRelativeWorkdirIsTheSubmittersWhereTheNodeHasIt() throws IOException {
        assertThat(submit("{workdir: ., run: pwd}", "-f").out()).contains(folder.toString());
        assertThat(submit("{spec: {workdir: ., run: pwd}}", "-f").out())
                .contains(folder.toString());
        write("job.yaml", "{workdir: ., run: pwd}");
        Shell elsewhere =
                new Shell(folder.resolve("not-on-nodes")).set("STOKER_SERVER", cluster.url());
        assertThat(elsewhere.run("submit", folder.resolve("job.yaml").toString(), "-f").out())
                .endsWith("/work\n");
    }

    @Test
    void exportPassesTheEnvironment() throws IOException {
        write("venv/bin/python", "#!/bin/sh\necho $VIRTUAL_ENV $OWN $HF_TOKEN.");
        Files.setPosixFilePermissions(
                folder.resolve("venv/bin/python"), PosixFilePermissions.fromString("rwx------"));
        Shell active =
                shell().set("PATH", folder + "/venv/bin:/usr/bin:/bin")
                        .set("VIRTUAL_ENV", "venv")
                        .set("OWN", "1")
                        .set("HF_TOKEN", "hf_x");
        Shell.Ran all = active.run("run", "--export", "ALL", "-e", "OWN=2", "--", "python");
        assertThat(all.out()).isEqualTo("venv 2 hf_x.\n");
        assertThat(active.run("run", "--export", "PATH,OWN", "--", "python").out())
                .isEqualTo("1 .\n");
        assertThat(active.run("run", "--export", "OWM", "--", "true").err()).contains("found OWM");
    }

    @Test
    void cpFetchesOutputsAndFollowsNothing() throws IOException {
        write("secret", "hidden");
        String job =
                completed(
                        "{run: 'cd $STOKER_OUTPUT_DIR; mkdir d; echo 1 > d/f; mkfifo pipe; ln -s %s up'}"
                                .formatted(folder));
        assertThat(shell().run("job", job).out())
                .containsPattern("outputs +n[12]:/.*/outputs/" + job);
        assertThat(shell().run("cp", job + ":", "all").err())
                .contains("Skipped pipe", "Copied 1 file");
        assertThat(folder.resolve("all/d/f")).hasContent("1");
        shell().run("cp", job + ":d", "into/");
        assertThat(folder.resolve("into/d/f")).hasContent("1");
        for (String path :
                List.of("pipe", "up/secret", "../" + job, folder + "/secret", "missing")) {
            assertThat(shell().run("cp", job + ":" + path, "got").err())
                    .containsAnyOf("expected", "there is no");
            assertThat(folder.resolve("got")).doesNotExist();
        }
    }

    private HttpResponse<Path> get(String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(cluster.url() + "/api/v1/jobs/" + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofFile(Files.createTempFile(folder, "body", "")));
        }
    }

    @Test
    void outputsAndLogsDownloadAsAttachments() throws Exception {
        write("secret", "hidden");
        String job =
                completed(
                        "{run: 'seq 200000; cd $STOKER_OUTPUT_DIR; mkdir d; seq 200000 > d/a\\\"b.html; mkfifo pipe; ln -s %s up'}"
                                .formatted(folder));

        HttpResponse<Path> file = get(job + "/outputs/download?path=d/a%22b.html");
        assertThat(file.headers().firstValue("content-type")).hasValue("application/octet-stream");
        assertThat(file.headers().firstValue("content-disposition"))
                .hasValue("attachment; filename*=UTF-8''a%22b.html");
        assertThat(get(job + "/logs/download").body())
                .hasSize(1_288_895)
                .hasSameBinaryContentAs(file.body());
        try (var zip = new ZipFile(get(job + "/outputs/download").body().toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName)).containsExactly("d/", "d/a\"b.html");
            assertThat(zip.getInputStream(zip.getEntry("d/a\"b.html")))
                    .hasBinaryContent(Files.readAllBytes(file.body()));
        }
        assertThat(get(job + "/outputs/list?path=d").body()).content().contains("1288895");
        for (String path : List.of("pipe", "up", "up/secret", "..", folder.toString(), "missing")) {
            for (String verb : List.of("list", "download")) {
                assertThat(get(job + "/outputs/" + verb + "?path=" + path).body())
                        .content()
                        .containsAnyOf("expected a", "there is no", "no such file");
            }
        }
    }

    @Test
    void aFolderWithTooManyFilesIsListedInPartAndItsDownloadFails() throws Exception {
        String job = completed("{run: 'cd $STOKER_OUTPUT_DIR; seq 10001 | xargs touch'}");

        assertThat(get(job + "/outputs/list").body()).content().contains("\"more\":true");
        assertThatThrownBy(() -> get(job + "/outputs/download")).isInstanceOf(IOException.class);
    }

    @Test
    void deleteOutputsRemovesThoseOfAnEndedJobOnly() throws Exception {
        String job = completed("{run: 'echo 1 > $STOKER_OUTPUT_DIR/f'}");
        assertThat(shell().run("delete-outputs", job).code()).isZero();
        assertThat(shell().run("cp", job + ":f", "got").err())
                .contains("there is no", "as `stoker delete-outputs` asked");
        assertThat(shell().run("job", job).out())
                .containsPattern("outputs .*the node deleted the job's outputs at 20");
        assertThat(get(job + "/outputs/list").body())
                .content()
                .contains("\"deleted\":\"the node deleted");
        String running = submit("{run: 'sleep 100'}").out().strip();
        assertThat(shell().run("delete-outputs", running).code()).isNotZero();
        shell().run("cancel", running);
    }

    @Test
    void cpReadsARunningJob() throws IOException {
        String job = submit("{run: 'echo 1 > now; sleep 100'}").out().strip();
        TestWaits.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> shell().run("cp", job + ":now", "."), ran -> ran.code() == 0);
        assertThat(folder.resolve("now")).exists();
        assertThat(shell().run("cancel", job).code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[sh, train.sh]", "[./train.sh]", "./train.sh", "cat data.csv"})
    void aMissingFileGetsAHint(String run) throws IOException {
        assertThat(submit("{retries: 0, run: " + run + "}", "-W").err())
                .contains("`workdir: .`", "`upload: .`");
    }

    @Test
    void badKeysAreNamed() throws IOException {
        assertThat(submit("{upload: nowhere, run: 'true'}").err())
                .contains("upload: expected a folder");
        assertThat(submit("{upload: ., workdir: /tmp, run: 'true'}", "--dry-run").err())
                .contains("expected a folder within the upload");
        assertThat(submit("{retries: 0, workdir: /nowhere, run: 'true'}", "-W").err())
                .contains("workdir: there is no directory");
    }

    @Test
    void cpReachesAnEarlierAttempt() throws IOException {
        String job =
                completed(
                        "{retries: 1, run: 'echo try$STOKER_ATTEMPT > note; test $STOKER_ATTEMPT = 1'}");

        shell().run("cp", job + ":note", "first", "--attempt", "1");

        assertThat(folder.resolve("first")).hasContent("try0");
        assertThat(shell().run("cp", job + ":note", "none", "--attempt", "3").err())
                .contains("expected one of [1, 2], found 3");
    }

    @Test
    void theLastProgressLineCounts() throws Exception {
        String job = completed("{run: 'printf \"step 2/2 loss=0.$((120 + 5))\"'}");
        TestWaits.await()
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(
                        () -> assertThat(shell().run("job", job).out()).contains("progress"));
        assertThat(shell().run("job", job).out()).contains("0.125");
    }

    @Test
    void aSecretReachesOnlyItsOwnersJobsAndNoFile() throws IOException {
        String job =
                "{retries: 0, workers: 2, gpus: 2, secrets: {KEY: hf}, run: 'printf %s \"$KEY\" | base64'";
        String value = "c4n4ry é $HOME\n'two' ";
        assertThat(shell().typing(value + "\r\n").run("secret", "set", "hf").code()).isZero();

        String encoded = Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
        assertThat(submit(job + "}", "-f").out()).contains("[0] " + encoded, "[1] " + encoded);
        assertThat(whyHeld(submit(job + ", user: bob}"))).contains("bob has no secret hf");
        assertThat(output("grep", "-rlsa", "-D", "skip", "c4n4ry", data.toString())).isEmpty();
        assertThat(shell().run("secret", "set", "hf=c4n4ry").err())
                .contains("standard input")
                .doesNotContain("c4n4ry");
        shell().run("secret", "delete", "hf");
        Shell.Ran waiting = submit(job + "}");
        assertThat(whyHeld(waiting)).contains("stoker secret set hf");
        shell().typing("new").run("secret", "set", "hf");
        assertThat(shell().run("wait", waiting.out().strip()).code()).isZero();
    }

    private String whyHeld(Shell.Ran submitted) {
        return TestWaits.await()
                .until(
                        () -> shell().run("why", submitted.out().strip()).out(),
                        why -> why.contains("missing secrets"));
    }

    @Test
    void aSecretOfOneLineEndsWithThatLine() throws IOException {
        List<String> saved = List.of("a \r", "b\r\n\r\n", "c\n  \n", "d\ne\n\n");
        for (int i = 0; i < saved.size(); i++) {
            shell().typing(saved.get(i)).run("secret", "set", "s" + i);
        }
        String job = "{secrets: {A: s0, B: s1, C: s2, D: s3}, run: 'echo \"<$A|$B|$C|$D>\"'}";
        assertThat(submit(job, "-f").out()).contains("<a |b|c|d\ne\n>");
    }

    @Test
    void aJobThatNamesALargeSecretTooOftenFails() throws IOException {
        shell().typing("x".repeat(64 << 10)).run("secret", "set", "large");
        String names =
                String.join(
                        ",", IntStream.range(0, 300).mapToObj("V%d: large"::formatted).toList());
        assertThat(submit("{retries: 0, run: env, secrets: {" + names + "}}", "-W").err())
                .contains("secrets: expected at most 512 KiB");
    }

    private String output(String... words) throws IOException {
        return new String(
                        new ProcessBuilder(words)
                                .directory(folder.toFile())
                                .start()
                                .getInputStream()
                                .readAllBytes(),
                        StandardCharsets.UTF_8)
                .strip();
    }

    @Test
    void anUploadRecordsTheCommitThatHoldsIt() throws IOException {
        write("code/a", "1");
        String commit =
                output(
                        "sh",
                        "-c",
                        "git init -q; git add .; git -c user.name=a -c user.email=a@b commit -qm a; git rev-parse HEAD");
        String job =
                "{upload: code, env: {A: b}, run: echo $A $STOKER_GIT_COMMIT $STOKER_GIT_DIRTY}";
        assertThat(submit(job, "-f").out()).endsWith("b " + commit + " 0\n");
        write("code/new", "2");
        assertThat(shell().run("job", completed(job)).out())
                .contains(commit + " with uncommitted changes");
        write("untracked/a", "3");
        assertThat(submit(job.replace("code", "untracked"), "-f").out()).endsWith("\nb\n");
    }

    @Test
    void waitTellsTheOutcomeByItsExitCode() throws IOException {
        String array =
                submit("{array: 0-1, retries: 0, run: exit $((9 * STOKER_ARRAY_TASK_ID))}")
                        .out()
                        .strip();
        String held = submit("{held: true, run: env}").out().strip();
        assertThat(shell().run("wait", array + "_0").code()).isZero();
        assertThat(shell().run("wait", array).code()).isEqualTo(1);
        assertThat(shell().run("wait", held, "999999").code()).isEqualTo(3);
        assertThat(shell().run("wait", held, "--timeout", "soon").code()).isEqualTo(2);
        assertThat(shell().run("wait", held, "--timeout", "50ms").code()).isEqualTo(124);
        assertThat(shell().run("wait", "").err()).contains("found an empty one");
        shell().run("cancel", held);
        assertThat(shell().run("wait", held, "--timeout", "0s").code()).isEqualTo(8);
        assertThat(shell().run("wait", array + "_0", array + "_1", held).code()).isEqualTo(9);
    }

    @Test
    void whatAJobWroteIntoItsOwnDirectoryIsAResult() throws IOException {
        write("code/runs/uploaded", "old");
        String job =
                completed(
                        """
                        upload: code
                        run: |
                          mkdir .venv "$STOKER_OUTPUT_DIR/runs"; touch .venv/pyvenv.cfg
                          echo own | tee runs/model runs/both; echo output >"$STOKER_OUTPUT_DIR/runs/both"
                        """);

        assertThat(shell().run("cp", job + ":", "got").err()).contains("Copied 3 files");
        assertThat(folder.resolve("got/runs/both.rank-0")).hasContent("own");
        assertThat(folder.resolve("got/runs/model")).hasContent("own");
        assertThat(folder.resolve("got/runs/both")).hasContent("output");
        try (InputStream listed =
                URI.create(cluster.url() + "/api/v1/jobs/" + job + "/outputs/list?path=runs")
                        .toURL()
                        .openStream()) {
            assertThat(listed)
                    .asString(StandardCharsets.UTF_8)
                    .contains("model")
                    .contains("both.rank-0")
                    .doesNotContain("uploaded");
        }

        assertThat(shell().run("delete-outputs", job).code()).isZero();
        assertThat(shell().run("cp", job + ":runs", "again").code()).isEqualTo(1);
        assertThat(shell().run("cp", completed("{upload: code, run: ls}") + ":", "none").code())
                .isEqualTo(1);
    }

    @Test
    void requeueRunsFailedTasksAndTheirDependantsAgain() throws IOException {
        write(
                "code/task.sh",
                "cd %s; echo >>runs$STOKER_ARRAY_TASK_ID; test -e ok$STOKER_ARRAY_TASK_ID"
                        .formatted(folder));
        write("ok0", "");
        String array =
                submit("{upload: code, array: 0-1, retries: 0, run: sh task.sh}", "--deadline=1h")
                        .out()
                        .strip();
        String next = submit("{run: 'true'}", "--dependency", "afterok:" + array).out().strip();
        shell().run("wait", array);
        shell().run("cancel", next);

        write("ok1", "");
        assertThat(shell().run("requeue", array, next).err()).isEmpty();

        assertThat(shell().run("wait", next).code()).isZero();
        assertThat(folder.resolve("runs0")).hasSize(1);
        assertThat(folder.resolve("runs1")).hasSize(2);
        assertThat(shell().run("requeue", array).err()).contains("no failed task");
    }

    @Test
    void requeueForgetsWhichNodesRefusedAJob() throws IOException {
        String job = submit("{workdir: later, retries: 0, run: pwd}", "--wait").out().strip();
        write("later/file", "");

        assertThat(shell().run("requeue", job).code()).isZero();

        assertThat(shell().run("wait", job).code()).isZero();
    }

    @Test
    void pythonWritesWholeLinesAtOnceAndKeepsItsOwnSitecustomize() throws IOException {
        write("code/later/sitecustomize.py", "print('customized')");
        write(
                "code/main.py",
                "import os; print('a', end=' '); os.write(1, b'other\\n'); print('b'); os._exit(0)");

        String job = completed("{upload: code, run: 'PYTHONPATH+=:later python3 main.py'}");

        assertThat(shell().run("logs", job).out()).isEqualTo("customized\nother\na b\n");
    }
}
