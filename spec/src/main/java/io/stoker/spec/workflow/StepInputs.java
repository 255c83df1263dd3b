package io.stoker.spec.workflow;

import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The entries of a step's `inputs` that name other steps. A step's name wins over a result's.
final class StepInputs {
    private StepInputs() {}

    /// {@return the names of those steps, by key}
    static SortedMap<String, String> of(String step, JobSpec job, Set<String> steps) {
        var found = new TreeMap<String, String>();
        for (InputRules.Named one : InputRules.of(job).named()) {
            String name = one.version().text();
            if (!name.equals(step) && steps.contains(name)) {
                found.put(one.key(), name);
            }
        }
        return found;
    }

    /// {@return the job, with these entries as places in its inputs}
    ///
    /// @param passing the steps whose results it gets, in order
    static JobSpec bound(JobSpec job, SortedMap<String, String> inputs, List<String> passing) {
        InputRules rules = InputRules.of(job);
        return InputRulesBuilder.builder(rules)
                .named(
                        rules.named().stream()
                                .filter(one -> !inputs.containsKey(one.key()))
                                .toList())
                .keyed(
                        inputs.entrySet().stream()
                                .map(one ->
                                        new InputRules.Keyed(
                                                one.getKey(),
                                                job.inputs().size()
                                                        + passing.indexOf(one.getValue())))
                                .toList())
                .build()
                .applyTo(job);
    }
}
