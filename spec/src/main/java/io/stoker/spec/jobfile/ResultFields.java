package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.ResultRules;
import io.stoker.model.Workload;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.PathFields;
import java.util.List;

/// Reads `outputs` and `keepOutputs`.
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
        return rules.equals(ResultRules.NONE) ? job : job.withResults(rules);
    }
}
