package io.stoker.spec.jobfile;

import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.ResultRules;
import io.stoker.model.VersionName;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobInputs;
import io.stoker.model.search.SearchRules;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.PathFields;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads `outputs`, `keepOutputs`, `result` and `inputs`.
final class ResultFields {

    private ResultFields() {}

    static JobSpec read(Fields fields, JobSpec job) {
        List<String> promised = PathFields.paths(fields, "outputs");
        long keepMillis = fields.durationMillis("keepOutputs").orElse(0);
        if (!promised.isEmpty() && job.workload() instanceof Workload.Builtin) {
            fields.wrong("outputs", "needs run, found a built-in workload");
        }
        InputRules inputs = fields.made("inputs", InputRules.DEFAULT, () -> inputs(fields, job));
        String name = fields.made("result", "", () -> name(fields, job));
        ResultRules rules =
                fields.made(
                        "outputs",
                        ResultRules.NONE,
                        () -> new ResultRules(promised, keepMillis, inputs, name));
        JobSpec read = rules.equals(ResultRules.NONE) ? job : job.withResults(rules);
        return inputs.none() ? read.withInputs(List.of()) : read;
    }

    private static String name(Fields fields, JobSpec job) {
        Optional<String> name = fields.text("result");
        if (name.isEmpty()) {
            return "";
        }
        requireProgram(fields, "result", job);
        if ((fields.has("array") || fields.has("matrix")) && !SearchRules.compares(job.search())) {
            fields.wrong(
                    "result",
                    "an array has a result for each task; add search.metric to save the best, or save one with `stoker result save TASK NAME`");
        }
        return VersionName.requireName("result", name.get());
    }

    private static InputRules inputs(Fields fields, JobSpec job) {
        Optional<Tree> value = fields.tree("inputs");
        if (value.isEmpty()) {
            return InputRules.DEFAULT;
        }
        InputRulesBuilder rules = InputRulesBuilder.builder(InputRules.DEFAULT);
        if (value.get() instanceof Tree.Scalar word && word.text().equals("none")) {
            return rules.none(true).build();
        }
        if (!(value.get() instanceof Tree.Entries)) {
            fields.wrong(
                    "inputs",
                    "expected none, or a map such as {model: NAME}, found "
                            + value.get().described());
            return InputRules.DEFAULT;
        }
        var named = new ArrayList<InputRules.Named>();
        fields.textMap("inputs")
                .forEach((key, text) ->
                        named.add(new InputRules.Named(key, VersionName.parse(text))));
        if (!named.isEmpty()) {
            requireProgram(fields, "inputs", job);
        }
        return rules.named(named).build();
    }

    private static void requireProgram(Fields fields, String key, JobSpec job) {
        if (!JobInputs.hasOutputs(job)) {
            fields.wrong(key, "needs run on a real node, found a built-in or simulated workload");
        }
    }
}
