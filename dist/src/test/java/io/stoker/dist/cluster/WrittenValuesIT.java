package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Paths, variables and times reach a real worker as their author has meant them.
class WrittenValuesIT {
    private static Path folder;
    private static LiveProcess cluster;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        cluster =
                LiveProcess.start(
                        "up", folder, "--data-dir", "" + folder.resolve("data"), "--gpus", "3");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        cluster.stop();
    }

    private static Shell.Ran submit(String name, String text, String option) throws IOException {
        Files.writeString(folder.resolve(name), text);
        return cluster.shell()
                .set("HOME", folder.toString())
                .set("RUN", "a$b")
                .run("submit", option, name);
    }

    private static Shell.Ran follow(String job) throws IOException {
        return submit("job.yaml", "retries: 0\n" + job, "--follow");
    }

    @Test
    void valuesMayBeginWithStokersVariables() throws IOException {
        Shell.Ran ran =
                follow(
                        """
                        env: {TO: $STOKER_OUTPUT_DIR/m, PATH: '${STOKER_SETUP_DIR}/x:/usr/bin:/bin', A: $HOME, B: a$STOKER_RANK}
                        setup: mkdir "$STOKER_SETUP_DIR/x" && cp /bin/echo "$STOKER_SETUP_DIR/x/say"
                        run: [sh, -c, '[ "$TO" = "$STOKER_OUTPUT_DIR/m" ] && say "$0 $1 $A $B"', '${STOKER_RANK}th', $$]
                        """);

        assertThat(ran.out()).as(ran.err()).contains("0th $$ $HOME a$STOKER_RANK");
    }

    @Test
    void aVariableThatTheWorkerLacksFailsTheJob() throws IOException {
        for (String job :
                List.of(
                        "run: [echo, $STOKER_INPUT_DIR]",
                        "run: [echo, $RANK]\nranksPerWorker: 2")) {
            Shell.Ran ran = follow(job);

            assertThat(ran.code()).isNotZero();
            assertThat(ran.out() + ran.err()).contains("run: this worker has no $");
        }
    }

    @Test
    void pathsGetTheSubmittersHomeAndVariables() throws IOException {
        Path work = Files.createDirectory(folder.resolve("a$b"));
        Files.writeString(work.resolve("list"), "it's one\n");

        Shell.Ran ran =
                follow(
                        """
                        workdir: ~/$RUN
                        output: ~/$RUN/log
                        map: {inputs: ~/$RUN/list, output: '${HOME}/results'}
                        run: [sh, -c, 'pwd; echo "$0" > "$1"', $STOKER_ITEM, $STOKER_OUTPUT]
                        """);

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        assertThat(folder.resolve("results/1")).hasContent("it's one");
        assertThat(work.resolve("log")).content().contains(work.toString());
        assertThat(follow("run: 'true'\nworkdir: $NOT_SET/x").err())
                .contains("workdir: $NOT_SET has no value");
    }

    @Test
    void soDoThoseOfABatchScript() throws IOException {
        String script =
                "#!/bin/sh\n#SBATCH -o ~/logs/$RUN.$SLURM_JOB_NAME -e %s/logs/err -J n\necho hi\n";

        Shell.Ran ran = submit("a.sh", script.formatted("$HOME"), "--follow");

        assertThat(folder.resolve("logs/a$b.n")).as(ran.err()).content().contains("hi");
        assertThat(folder.resolve("logs/err")).exists();
        assertThat(submit("a.sh", script.formatted("$NOT_SET"), "--follow").err())
                .contains("$NOT_SET/logs/err");
    }

    @Test
    void theClientNamesItsZone() throws IOException {
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try {
            String id =
                    submit("late.yaml", "run: 'true'\nbegin: 2090-01-01 18:00", "--parsable")
                            .out()
                            .strip();

            assertThat(cluster.shell().run("job", id, "-o", "json").out())
                    .contains("2090-01-01T09:00:00");
        } finally {
            TimeZone.setDefault(before);
        }
    }

    @Test
    void aSmallLimitNeedsAUnit() {
        Shell shell = cluster.shell();
        String id = shell.run("submit", "--parsable", "--begin", "+1h", "--", "true").out().strip();

        assertThat(shell.run("run", "--time", "30", "--", "true").err()).contains("30m");
        assertThat(shell.run("update", id, "--time", "30").err()).contains("30m");
        assertThat(shell.run("queue", "set", "q", "--memory-per-gpu", "32").err())
                .contains("32GiB");
    }

    @Test
    void aStoredSecretStaysAsItIs() throws IOException {
        Shell.Ran set = cluster.shell().typing("$STOKER_RANK!").run("secret", "set", "PW");
        assertThat(set.code()).as(set.err()).isZero();

        Shell.Ran ran =
                follow(
                        "secrets: {A: PW}\nenv: {B: $STOKER_RANK!}\nprivateEnv: [B]\nrun: echo $A $B");

        assertThat(ran.out()).as(ran.err()).contains("$STOKER_RANK! 0!");
    }

    @Test
    void workersNeverShareOneRank() throws IOException {
        assertThat(follow("run: 'true'\nworkers: 2\nenv: {RANK: 0}").err())
                .contains("RANK would be the same");
    }

    @Test
    void aJobsOwnListOfGpusCountsThoseOfItsWorker() throws IOException {
        Shell shell = cluster.shell();
        String first =
                submit("first.yaml", "{gpus: 1, run: sleep 600}", "--parsable").out().strip();
        TestWaits.await().until(() -> shell.run("job", first).out().contains("RUNNING"));
        String job = "gpus: 2\nrun: echo \"sees $CUDA_VISIBLE_DEVICES\"\n";
        String both = follow(job).out().replaceAll("(?s).*sees (\\S*).*", "$1");
        shell.typing("2").run("secret", "set", "GPU");

        Shell.Ran own = follow(job + "env: {CUDA_VISIBLE_DEVICES: '1,0'}");
        Shell.Ran other = follow(job + "secrets: {CUDA_VISIBLE_DEVICES: GPU}");
        shell.run("cancel", first);

        assertThat(own.out()).as(own.err()).contains("sees " + new StringBuilder(both).reverse());
        assertThat(other.code()).isNotZero();
        assertThat(other.out() + other.err()).contains("expected indexes below 2, found 2");
    }

    @Test
    void anUpdateGivesNoJobAVariableThatItsSubmissionCouldNot() throws IOException {
        String id =
                submit(
                                "held.yaml",
                                "{held: true, run: work, env: {MASTER_ADDR: localhost}}",
                                "--parsable")
                        .out()
                        .strip();

        assertThat(
                        cluster.shell()
                                .run(
                                        "compat",
                                        "slurm",
                                        "--",
                                        "scontrol",
                                        "update",
                                        "JobId=" + id,
                                        "NumNodes=2")
                                .err())
                .contains("MASTER_ADDR is the node that the first worker gets");
    }

    @Test
    void aScriptFromWindowsIsConvertedInAnUploadAndNamedOnANode() throws IOException {
        Path code = Files.createDirectory(folder.resolve("windows"));
        String script = "name=clean\r\necho \"$name$0\"\r\n";
        Files.writeString(code.resolve("crlf.sh"), script);
        Files.writeString(code.resolve("bom.sh"), "\uFEFF" + script.replace("\r", ""));
        Files.writeString(code.resolve("wide.sh"), script, StandardCharsets.UTF_16);
        Files.writeString(code.resolve("train"), "#!/bin/sh\r\n" + script)
                .toFile()
                .setExecutable(true);
        Files.writeString(code.resolve("table.csv"), "a\r\n");

        Shell.Ran uploaded =
                follow(
                        "upload: windows\nrun: for one in *.sh ./train; do sh $one; done; echo $(wc -c <table.csv) bytes");

        assertThat(uploaded.out())
                .as(uploaded.err())
                .contains(
                        "cleanbom.sh\ncleancrlf.sh\ncleanwide.sh\nclean./train\n3 bytes",
                        "and 3 more");
        for (String run :
                List.of("bash crlf.sh", "[sh, -e, bom.sh]", "./train", "true; ./train --fast")) {
            Shell.Ran ran = follow("workdir: windows\nrun: " + run);

            assertThat(ran.code()).as(run).isNotZero();
            assertThat(ran.out() + ran.err()).as(run).contains("has Windows line endings (CRLF)");
        }
        assertThat(follow("workdir: windows\nrun: wc crlf.sh").code()).isZero();
        assertThat(follow("run: \"cd .\\r\\nls\"").err()).contains("run: expected text with LF");
    }
}
