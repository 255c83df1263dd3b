package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.workflow.WorkflowFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Files that once stopped a controller or an agent.
class HarmfulFilesTest {

    private static final JobFile.Defaults DEFAULTS = new JobFile.Defaults(0, "ana");

    private static String problems(String yaml) {
        return ((JobFile.Refused) JobFile.parse(yaml, Format.YAML, DEFAULTS)).problems().toString();
    }

    @Test
    void aWorkerMustAskForSomething() {
        assertThat(problems("{run: x, cpus: 0, workers: 100000}")).contains("expected more than 0");
    }

    @Test
    void aCheckpointPathIsShortAndPrintable() {
        assertThat(problems("{run: x, checkpoint: {path: /" + "a".repeat(5_000) + "}}"))
                .contains("4096");
        assertThat(problems("{run: x, checkpoint: {path: \"/a\\rb\"}}")).contains("U+000D");
    }

    @Test
    void aliasesCannotMultiplyALongText() {
        assertThat(problems("run: [&a " + "x".repeat(100_000) + ", *a ".repeat(50) + "]"))
                .contains("once its aliases are written out");
    }

    @Test
    void aProgressPatternIsOneThatNodesCanUse() {
        assertThat(problems("{run: x, progressPattern: '(?<step>)(?!)'}")).contains("lookaround");
    }

    @Test
    void aReasonIsShort() throws MalformedException {
        List<FileProblem> problems = new ArrayList<>();
        Fields.ofFile(Trees.read("reason: " + "x".repeat(1_001), Format.YAML), problems)
                .remark("reason");

        assertThat(problems.toString()).contains("at most 1000 characters");
    }

    @Test
    void needsAndDependenciesCountTogether() throws MalformedException {
        String file =
                "{name: w, jobs: {a: {run: x}, b: {run: x, needs: [a], dependencies: '%s'}}}"
                        .formatted(String.join(",", Collections.nCopies(1_000, "singleton")));

        assertThat(WorkflowFile.parse(Trees.read(file, Format.YAML), DEFAULTS).toString())
                .contains("needs and dependencies together, found 1001 in b");
    }
}
