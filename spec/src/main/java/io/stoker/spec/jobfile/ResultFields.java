package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.ResultRules;
import io.stoker.model.Workload;
import io.stoker.model.result.InputRules;
import io.stoker.model.result.InputRulesBuilder;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.PathFields;
import java.util.List;
import java.util.Map;

/// Reads `outputs`, `keepOutputs` and `inputs`.
final class ResultFields {

    private ResultFields() {}

    static JobSpec read(Fields fields, JobSpec job) {
        List<String> promised = PathFields.paths(fields, "outputs");
        long keepMillis = fields.durationMillis("keepOutputs").orElse(0);
        if (!promised.isEmpty() && job.workload() instanceof Workload.Builtin) {
            fields.wrong("outputs", "needs run, found a built-in workload");
        }
        ResultRules rules =
                fields.made(
                        "outputs", ResultRules.NONE, () -> new ResultRules(promised, keepMillis));
        return inputs(fields, rules.equals(ResultRules.NONE) ? job : job.withResults(rules));
    }

    private static JobSpec inputs(Fields fields, JobSpec job) {
        return fields.choice("inputs", Map.of("none", true)).isPresent()
                ? InputRulesBuilder.builder(InputRules.DEFAULT).none(true).build().applyTo(job.withInputs(List.of()))
                : job;
    }
}
