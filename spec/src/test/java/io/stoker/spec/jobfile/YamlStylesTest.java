package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.spec.document.Damage;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Trees;
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.workflow.WorkflowFile;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// YAML as people write it, and short refusals of what is wrong with it.
class YamlStylesTest {
    private static final JobFile.Defaults DEFAULTS = new JobFile.Defaults(0, "ana");
    private static final String CLEAN =
            """
            run: ./a
            workers: 2
            cpus: 0.5
            held: true
            gpus: "H100:2"
            time: {limit: 9000, deadline: "1970-01-01T18:00:00Z"}
            """;

    private static JobFile.Result read(String text) {
        return JobFile.parse(text, Trees.formatOf(text), DEFAULTS);
    }

    private static JobSpec job(String text) {
        JobFile.Result result = read(text);
        assertThat(result).isInstanceOf(JobFile.Accepted.class);
        return ((JobFile.Accepted) result).spec();
    }

    private static List<String> problems(String text) {
        return FileProblem.brief(((JobFile.Refused) read(text)).problems()).stream()
                .map(FileProblem::line)
                .toList();
    }

    private static WorkflowFile.Result workflow(int jobs, String first, String others)
            throws MalformedException {
        StringBuilder text = new StringBuilder("name: w\njobs:\n  j0: " + first + "\n");
        for (int i = 1; i < jobs; i++) {
            text.append("  j%d: %s\n".formatted(i, others.replace("NEXT", "j" + (i + 1) % jobs)));
        }
        return WorkflowFile.parse(Trees.read(text.toString(), Format.YAML), DEFAULTS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%YAML 1.1\n---\n" + CLEAN + "...\n",
                "---\n# nothing\n---\n" + CLEAN + "---\n",
                CLEAN + "retries: ~\nqueue: Null\n",
                "x-usual: &usual {workers: 8, run: ./b}\n<<: *usual\n" + CLEAN,
                "<<: [{run: ./a, workers: 2}, {run: ./b, cpus: .5}]\nheld: True\ngpus: h100:2\ntime: {limit: 2h30, deadline: 18:00}",
                "{run: ./a, workers: '2', cpus: 5E-01, held: yes, gpus: {type: NVIDIA H100 80gb HBM3, count: '2'}, time: {limit: 150 min, deadline: +18h}}",
                "{\"run\": \"./a\", \"workers\": 2.0, \"cpus\": 500m, \"held\": ON, \"gpus\": \"gpu:H100:2\", \"time\": {limit: 2.5h, deadline: 6pm},}",
            })
    void everyStyleIsTheSameJob(String text) {
        assertThat(job(text)).isEqualTo(job(CLEAN));
    }

    @Test
    void aSizeInAGpuNameIsKept() {
        GpuRequest gpus = job("{run: x, gpus: 'A100-80GB:8'}").worker().gpus();

        assertThat(gpus.types()).containsExactly("A100");
        assertThat(gpus.memoryMib()).isBetween(40_961L, 81_559L);
    }

    @Test
    void nullStaysAsTypedWhenFlagsRewriteTheFile() throws MalformedException {
        String text =
                "run: [a, null, ~, True, 1.10]\nenv: {A: null, B: , C: ~, D: No}\nretries: null\n";

        assertThat(job(JsonWriter.line(TreeJson.of(Trees.read(text, Format.YAML)))))
                .isEqualTo(job(text));
        assertThat(job(text).environment()).containsEntry("A", "null").containsEntry("C", "~");
    }

    @Test
    void aWorkflowMayUseOneAnchorInEveryJob() throws MalformedException {
        assertThat(workflow(1_000, "&usual {run: x, env: {A: b}}", "{<<: *usual, needs: NEXT}"))
                .isInstanceOf(WorkflowFile.Accepted.class);
    }

    @Test
    void aMistakeInAnAnchorIsToldOnce() throws MalformedException {
        var refused =
                (WorkflowFile.Refused) workflow(100, "&usual {run: x, workers: many}", "*usual");

        assertThat(FileProblem.brief(refused.problems())).hasSize(1);
    }

    @Test
    void aLongWorkflowIsRefusedWithItsLimit() throws MalformedException {
        assertThat(workflow(10_000, "{run: x}", "{run: x, needs: NEXT}").toString())
                .contains("expected 1 to 1000, found 10000");
    }

    @Test
    void aliasesCannotMultiplyAFile() {
        StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 40; i++) {
            bomb.append("a%d: &a%1$d [*a%d, *a%2$d]\n".formatted(i, i - 1));
        }

        assertThat(problems(bomb.toString()))
                .singleElement()
                .asString()
                .contains("more than 100000 values");
        assertThat(problems("&a {<<: *a}")).singleElement().asString().contains("nested deeper");
    }

    @Test
    void refusalsNameTheCause() {
        assertThat(problems("run:\u00a0a\ngpus: 1").getFirst())
                .contains("line 1 has a no-break space");
        assertThat(problems("```yaml\nrun: a\n```").getFirst()).contains("code fence");
        assertThat(problems("{run: a, first: 1, second: 2}"))
                .filteredOn(line -> line.contains("known keys"))
                .hasSize(1);
        assertThat(problems("run: a\n---\nrun: b\n").getFirst())
                .contains("line 3", "one YAML document");
        assertThat(problems("run: echo a: b").getFirst()).contains("in quotes");
        assertThat(problems("schedule: */5 * * * *").getFirst())
                .contains("begins with * in quotes");
        assertThat(problems("run: a\ntime: 2h").getFirst()).contains("{limit: 2h}");
        assertThat(problems("run: a\ntime: {begin: 3h, deadline: 2h}").getFirst())
                .contains("after begin");
        assertThat(problems("{\"a\":\tNaN\n\t\"b\"").getFirst())
                .contains("NaN")
                .doesNotContain("`");
    }

    @Test
    void manyUnknownKeysGetAShortRefusal() {
        String keys =
                IntStream.range(0, 45_000)
                        .mapToObj("word%d: 1\n"::formatted)
                        .collect(Collectors.joining());

        assertThat(problems("run: a\n" + keys))
                .hasSize(11)
                .last()
                .asString()
                .contains("44990 more unknown keys");
    }

    @Test
    void textsThatNoKernelPassesOnAreRefused() {
        String fits = "a".repeat(128 * 1024 - 1);

        job("run: " + fits);
        job("launcher: batch\nrun: \"#!/bin/sh\\n" + fits + "\"");
        for (String text :
                List.of(
                        "run: b%s",
                        "run: [a, b%s]", "run: a\nenv: {A: %s}", "run: a\nargs: [b%s]")) {
            assertThat(problems(text.formatted(fits)))
                    .singleElement()
                    .asString()
                    .contains("128 KiB");
        }
    }

    @Seeded
    @Test
    void damagedFilesGetMessages() {
        SplittableRandom random = new SplittableRandom(Seeds.of(19));
        String whole =
                CLEAN
                        + "env: &e {A: \"b\\n\"}\nlabels: {<<: *e}\nmemory: 1GiB\narray: 0-3\nbegin: 06:00\n";
        int refused = 0;
        for (int i = 0; i < 5_000; i++) {
            String text = Damage.of(whole, random);
            if (read(text) instanceof JobFile.Refused no) {
                assertThat(no.problems())
                        .as(text)
                        .isNotEmpty()
                        .noneMatch(one -> one.message().contains("Exception"));
                refused++;
            }
        }
        if (Seeds.areFixed()) {
            assertThat(refused).isBetween(2_500, 4_999);
        }
    }
}
