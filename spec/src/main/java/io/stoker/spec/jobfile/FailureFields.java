package io.stoker.spec.jobfile;

import io.stoker.model.Cause;
import io.stoker.model.FailureRules;
import io.stoker.model.FailureRules.Action;
import io.stoker.model.FailureRules.Rule;
import io.stoker.spec.document.Fields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Reads what stands in `faultTolerance` beside the number of retries: rules, `window`,
/// `avoidSameNode`, `killOnBadExit`, `hangTimeout` and `noProgressRestarts`.
final class FailureFields {

    private static final Map<String, Cause> CAUSES = causes();
    private static final Map<String, Action> ACTIONS = actions();

    private FailureFields() {}

    static FailureRules read(Fields fields, FailureRules usual) {
        List<Rule> rules = new ArrayList<>();
        for (Fields rule : fields.maps("rules")) {
            rule(rule).ifPresent(rules::add);
        }
        long window = fields.durationMillis("window").orElse(0);
        boolean avoids = fields.truth("avoidSameNode").orElse(usual.avoidsNodes());
        boolean kills = fields.truth("killOnBadExit").orElse(usual.killsOnBadExit());
        long hang = fields.durationMillis("hangTimeout").orElse(0);
        int restarts =
                (int)
                        fields.whole(
                                        "noProgressRestarts",
                                        0,
                                        FailureRules.MOST_NO_PROGRESS_RESTARTS)
                                .orElse(0);
        return fields.made(
                "hangTimeout",
                usual,
                () ->
                        new FailureRules(
                                rules,
                                window,
                                usual.settledMillis(),
                                avoids,
                                kills,
                                hang,
                                restarts));
    }

    private static Optional<Rule> rule(Fields fields) {
        List<Cause> causes = new ArrayList<>();
        for (String word : fields.texts("cause").orElse(List.of())) {
            Cause cause = CAUSES.get(word.toLowerCase(Locale.ROOT).replaceAll("[_ -]", ""));
            if (cause == null) {
                fields.wrong(
                        "cause",
                        "expected userError, outOfMemory, missingOutput, hang, node, gpu or network, found "
                                + word);
            } else {
                causes.add(cause);
            }
        }
        List<Integer> codes = RetryFields.codes(fields, "exitCodes", List.of());
        Optional<Action> action = fields.choice("action", ACTIONS);
        if (!fields.has("action")) {
            fields.missing("action", "expected retry, avoidnode, hold, fail or ignore");
        }
        if (!fields.has("cause") && !fields.has("exitCodes")) {
            fields.missing(
                    "cause", "expected cause, exitCodes or both, by which the rule is chosen");
        }
        fields.finish();
        return action.map(one ->
                fields.made(
                        one == Action.IGNORE ? "action" : "exitCodes",
                        new Rule(List.of(), List.of(), Action.RETRY),
                        () -> new Rule(causes, codes, one)));
    }

    private static Map<String, Cause> causes() {
        Map<String, Cause> causes = new LinkedHashMap<>();
        for (Cause cause : Rule.CAUSES) {
            causes.put(cause.name().toLowerCase(Locale.ROOT).replace("_", ""), cause);
        }
        return causes;
    }

    private static Map<String, Action> actions() {
        Map<String, Action> actions = new LinkedHashMap<>();
        for (Action action : Action.values()) {
            actions.put(action.name().toLowerCase(Locale.ROOT).replace("_", ""), action);
        }
        return actions;
    }
}
