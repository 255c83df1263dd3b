package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.model.edge.FileModes;
import io.stoker.model.files.JobFiles;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `stoker submit --from` on two real nodes.
@Timeout(240)
class RepeatIT {
    @TempDir private static Path data;
    private static TwoNodes cluster;
    @TempDir private Path folder;

    @BeforeAll
    static void start() throws IOException {
        Path admit =
                Files.writeString(
                        data.resolve("admit"),
                        "#!/bin/sh\nif grep -q FORBIDDEN; then echo not here >&2; exit 1; fi\n");
        FileModes.set(admit, 0755);
        cluster =
                TwoNodes.start(
                        data,
                        2,
                        SettingsLoader.builtIn(TwoNodes.session(data))
                                .with(Setting.ADMIT_COMMAND, admit.toString(), "test"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private Shell shell() {
        return new Shell(folder).set("STOKER_SERVER", cluster.url()).set("USER", "ada");
    }

    private String stoker(String... words) {
        Shell.Ran ran = shell().run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private Shell.Ran submit(String file) throws IOException {
        Files.writeString(folder.resolve("job.yaml"), file);
        return shell().run("submit", "job.yaml", "--parsable", "--wait");
    }

    private String completed(String file) throws IOException {
        Shell.Ran ran = submit(file);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private Shell.Ran from(String job, String... options) {
        return shell().run(
                        Stream.concat(
                                        Stream.of("submit", "--parsable", "--wait", "--from", job),
                                        Stream.of(options))
                                .toArray(String[]::new));
    }

    private String repeated(String job, String... options) {
        Shell.Ran ran = from(job, options);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private String log(String job) {
        return stoker("logs", job);
    }

    private Json shown(String job) {
        return JsonReader.read(stoker("job", job, "-o", "json"));
    }

    private String uploaded(String script, String keys) throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve("code")).resolve("train.sh"), script);
        return completed("{upload: code, run: [sh, train.sh], %s}".formatted(keys));
    }

    @Test
    void itHasTheCodeTheSettingsAndThePrivateVariables() throws IOException {
        String first =
                uploaded(
                        "echo old $LR $WD $HIDDEN",
                        "name: train, gpus: 1, task_id: once, env: {LR: 1, WD: 5, HIDDEN: x}, privateEnv: [HIDDEN], labels: {team: a}, time: {limit: 1h, deadline: 2h}");
        Files.writeString(folder.resolve("code/train.sh"), "echo new $LR $HIDDEN");

        String second = repeated(first, "-e", "LR=2", "--gpus", "2");

        assertThat(log(second)).isEqualTo("old 2 5 x");
        Json job = shown(second);
        assertThat(
                        Stream.of("metadata.name", "metadata.labels.team", "spec.gpus.count")
                                .map(key -> job.at(key).text()))
                .containsExactly("train", "a", "2");
        assertThat(stoker("job", second, "-o", "json")).contains("3600").doesNotContain("\"x\"");
        assertThat(log(repeated(second, "--upload", "code", "-e", "HIDDEN=y")))
                .isEqualTo("new 2 y");
        assertThat(log(repeated(second, "--", "cat", "train.sh"))).startsWith("echo old");
        assertThat(log(completed("{from: %s, env: {WD: null}}".formatted(second))))
                .isEqualTo("old 2 x");
    }

    @Test
    void itReadsTheSameResultsAndVersions() throws IOException {
        String write = "{result: data, run: 'echo %s > $STOKER_OUTPUT_DIR/a'}";
        String one = completed(write.formatted("one"));
        String failed =
                submit("{retries: 0, run: 'echo part > $STOKER_OUTPUT_DIR/a; exit 3'}")
                        .out()
                        .strip();
        String reader =
                completed(
                        "{dependencies: 'afterany:%s', inputs: {data: data}, run: 'cat $STOKER_INPUT_DIR/a $STOKER_INPUT_DATA/a'}"
                                .formatted(failed));
        completed(write.formatted("two"));

        assertThat(log(repeated(reader))).isEqualTo("part\none");
        assertThat(log(repeated(reader, "--inputs", "data=data", "-d", "afterok:" + one)))
                .isEqualTo("one\ntwo");

        stoker("requeue", failed);
        assertThat(from(reader).err())
                .contains("job %s was requeued".formatted(failed), "--dependency");
    }

    @Test
    void aTaskIsRepeatedWithItsValuesAndItsInput() throws IOException {
        String data =
                completed(
                        "{array: 0-1, run: 'echo in$STOKER_ARRAY_TASK_ID > $STOKER_OUTPUT_DIR/a'}");
        String sweep =
                completed(
                        "{matrix: {LR: [5, 6], WD: [7]}, dependencies: 'aftercorr:%s', run: 'echo $LR $WD $STOKER_ARRAY_TASK_ID/$STOKER_ARRAY_TASK_COUNT $(cat $(find $STOKER_INPUT_DIR/ -name a))'}"
                                .formatted(data));

        assertThat(log(repeated(sweep + "_1")))
                .isEqualTo(log(sweep + "_1"))
                .isEqualTo("6 7 1/2 in1");
        assertThat(log(completed("{from: %s_1, env: {LR: 9}}".formatted(sweep))))
                .isEqualTo("9 7 1/2 in1");
        assertThat(log(repeated(sweep, "-e", "WD=8") + "_1")).isEqualTo("6 8 1/2 in1");
        assertThat(log(repeated(sweep, "--matrix", "LR=1") + "_0")).isEqualTo("1 7 0/1 in0");
    }

    @Test
    void aStepOfAWorkflowIsRepeatedAlone() throws IOException {
        String step =
                completed(
"""
name: flow
jobs:
  sweep: {matrix: {LR: [2, 1]}, search: {metric: loss, goal: min, stop: none}, run: 'echo "step 1/1 loss=$LR.5"; echo lr$LR > $STOKER_OUTPUT_DIR/a'}
  other: {run: 'echo b > $STOKER_OUTPUT_DIR/a'}
  last: {needs: {sweep: best}, inputs: {more: other}, run: 'echo $STOKER_BEST_LR $(cat $STOKER_INPUT_DIR/a $STOKER_INPUT_MORE/a)'}
""")
                        .lines()
                        .toList()
                        .getLast();

        String again = repeated(step);

        assertThat(log(again)).isEqualTo(log(step)).isEqualTo("1 lr1 b");
        assertThat(shown(again).at("metadata.labels").fields().keySet())
                .noneMatch(label -> label.contains("workflow"));
    }

    @Test
    void aQueuesDefaultsFollowTheNewNumberOfGpus() throws IOException {
        stoker("queue", "create", "sized", "--memory-per-gpu", "100MiB", "--cpus-per-gpu", "0.2");
        String job = completed("{queue: sized, gpus: 1, cpus: 0.5, run: 'true'}");

        Json again = shown(repeated(job, "--gpus", "2"));

        assertThat(List.of(again.at("spec.memoryMib").text(), again.at("spec.cpuMilli").text()))
                .containsExactly("200", "500");
    }

    @Test
    void aTaskOfABatchScriptHasItsEnvironment() throws IOException {
        Files.writeString(
                folder.resolve("job.sh"),
                "#!/bin/sh\n#SBATCH --array=3-4 --output=out-%A_%a\necho $SLURM_ARRAY_JOB_ID $SLURM_ARRAY_TASK_ID $MINE $LR\n");
        String array =
                shell().set("MINE", "kept")
                        .run("submit", "job.sh", "--parsable", "--wait")
                        .out()
                        .strip();

        String again = repeated(array + "_4", "-e", "LR=2");

        assertThat(folder.resolve("out-%s_4".formatted(again))).hasContent(again + " 4 kept 2");
    }

    @Test
    void rolesKeepTheirPrograms() throws IOException {
        String job =
                completed(
                        "{env: {LR: 1}, roles: [{name: a, run: 'echo a$LR$OWN', env: {OWN: x}}, {name: b, run: 'echo b$LR'}]}");

        assertThat(log(repeated(job, "-e", "LR=2"))).contains("a2x", "b2");
    }

    @Test
    void aRefusalSaysWhy() throws IOException {
        String job = uploaded("echo gone", "name: refused");

        assertThat(shell().set("USER", "bob").run("submit", "--from", job).err())
                .contains("belongs to ada");
        assertThat(from(job, "-e", "A=FORBIDDEN").err()).contains("not here");
        assertThat(from(job, "--gpus", "64").code()).isNotZero();
        assertThat(from("last").err()).contains("from: expected a job such as 12");
        assertThat(from("99999").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(submit("{from: %s, gpu: 1}".formatted(job)).err()).contains("gpus");
        assertThat(submit("{from: %s, jobs: {}}".formatted(job)).err()).contains("found jobs");

        Files.delete(listOf(job));
        assertThat(from(job).err())
                .contains("the code of job %s is gone".formatted(job), "--upload");
        assertThat(log(repeated(job, "--upload", "code"))).isEqualTo("gone");
    }

    private Path listOf(String job) throws IOException {
        String id = JobFiles.id(shown(job).at("spec.upload").text()).orElseThrow();
        try (Stream<Path> all = Files.walk(data.resolve("n1/uploads"))) {
            return all.filter(file -> file.endsWith(id + ".upload")).findAny().orElseThrow();
        }
    }

    @Test
    void aBackupHasTheCodeOfResults() throws IOException {
        String named = uploaded("echo 1 > model", "result: kept");
        String plain = uploaded("echo 2 > model", "name: plain");
        String deleted = uploaded("echo 3 > model", "name: deleted");
        TestWaits.await().until(() -> stoker("result", "kept", "-o", "json").contains("ready"));
        stoker("delete-outputs", named);
        stoker("delete-outputs", deleted);

        stoker("backup", "backup");
        stoker("restore", "backup", "--data-dir", folder.resolve("restored").toString());

        for (String job : List.of(named, plain, deleted)) {
            Path restored =
                    folder.resolve("restored").resolve(data.resolve("n1").relativize(listOf(job)));
            assertThat(Files.exists(restored)).as(job).isEqualTo(!job.equals(deleted));
        }
    }
}
