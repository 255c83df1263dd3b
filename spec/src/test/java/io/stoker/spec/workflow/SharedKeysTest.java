package io.stoker.spec.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.InputRules;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.workflow.Workflow;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.JobFile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What the keys at the top of a workflow's file, and steps under `inputs`, mean for each step.
class SharedKeysTest {
    private static WorkflowFile.Result parse(String text) throws MalformedException {
        return WorkflowFile.parse(Trees.read(text, Format.YAML), new JobFile.Defaults(0, "ada"));
    }

    private static List<Workflow.Step> steps(String text) throws MalformedException {
        return ((WorkflowFile.Accepted) parse(text)).workflow().steps();
    }

    private static List<String> problems(String text) throws MalformedException {
        return ((WorkflowFile.Refused) parse(text))
                .problems().stream().map(one -> one.pointer() + ": " + one.message()).toList();
    }

    @Test
    void aStepsOwnKeyWinsAndVariablesAreMerged() throws MalformedException {
        List<Workflow.Step> steps =
                steps(
                        "{name: w, gpus: 2, env: {A: top, B: top}, jobs: {a: {run: x}, b: {run: x, resources: {gpus: 4}, env: {B: own}}}}");
        assertThat(steps)
                .extracting(step -> step.job().worker().gpus().count())
                .containsExactly(2, 4);
        assertThat(steps.get(1).job().environment())
                .containsEntry("A", "top")
                .containsEntry("B", "own");
    }

    @Test
    void aServiceGetsNoTimeLimitAndAJobNoRollout() throws MalformedException {
        List<Workflow.Step> steps =
                steps(
                        "{name: w, time: {limit: 2h}, retries: 1, rollout: {canary: 10}, jobs: {a: {run: x}, chat: {kind: Service, run: x}}}");
        assertThat(steps)
                .extracting(step -> step.job().time().limitMillis())
                .containsExactly(7_200_000L, 0L);
        assertThat(steps.get(1).service().orElseThrow().rollout().canaryPercent()).isEqualTo(10);
    }

    @Test
    void aMistakeAtTheTopIsReportedOnceAndThere() throws MalformedException {
        assertThat(problems("{name: w, evn: {A: 1}, jobs: {a: {run: x}, b: {run: x}}}"))
                .containsExactly("/evn: unknown key evn; did you mean env?");
    }

    @Test
    void aStepsNameWinsOverAResultsAndIsNeeded() throws MalformedException {
        Workflow.Step last =
                steps(
                                "{name: w, jobs: {a: {run: x}, b: {run: x}, c: {run: x, needs: a, inputs: {new: b, old: 'b:1'}}}}")
                        .getLast();
        assertThat(last.needs()).extracting(Workflow.Need::step).containsExactly(0, 1);
        assertThat(InputRules.of(last.job()).keyed())
                .containsExactly(new InputRules.Keyed("new", 1));
        assertThat(NamedInputs.texts(last.job())).isEqualTo(Map.of("old", "b:1"));
    }

    @Test
    void aServiceTakesNoWholeArray() throws MalformedException {
        assertThat(
                        problems(
                                "{name: w, jobs: {a: {run: x, array: 0-3}, chat: {kind: Service, run: x, inputs: {model: a}}}}"))
                .singleElement()
                .asString()
                .contains("needs: {a: best}");
    }
}
