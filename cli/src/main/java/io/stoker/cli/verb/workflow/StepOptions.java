package io.stoker.cli.verb.workflow;

import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.workflow.SharedKeys;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/// Applies the options of `submit` to each step of a workflow, where they win over the file.
public final class StepOptions {
    private StepOptions() {}

    /// @param merge applies options to one job
    public static Json applied(
            Tree.Entries file, Map<String, Json> options, BinaryOperator<Map<String, Json>> merge) {
        Tree.Entries complete = SharedKeys.inSteps(file);
        Map<String, Json> top = new LinkedHashMap<>(TreeJson.of(complete).fields());
        top.putAll(only(options, SharedKeys::staysAtTop));
        Function<Tree, Json> changed =
                step ->
                        step instanceof Tree.Entries keys
                                ? new Json.Obj(
                                        merge.apply(
                                                TreeJson.of(keys).fields(),
                                                only(
                                                        options,
                                                        key -> SharedKeys.reaches(key, keys))))
                                : TreeJson.of(step);
        if (complete.get("jobs").orElse(null) instanceof Tree.Items steps) {
            top.put("jobs", new Json.Arr(steps.values().stream().map(changed).toList()));
        } else if (complete.get("jobs").orElse(null) instanceof Tree.Entries steps) {
            Map<String, Json> named = new LinkedHashMap<>();
            steps.values().forEach(one -> named.put(one.key(), changed.apply(one.value())));
            top.put("jobs", new Json.Obj(named));
        }
        return new Json.Obj(top);
    }

    private static Map<String, Json> only(Map<String, Json> options, Predicate<String> wanted) {
        Map<String, Json> kept = new LinkedHashMap<>(options);
        kept.keySet().removeIf(wanted.negate());
        return kept;
    }
}
