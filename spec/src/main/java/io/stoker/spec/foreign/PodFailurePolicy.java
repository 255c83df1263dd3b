package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import java.util.ArrayList;
import java.util.List;

/// The `podFailurePolicy` of a Kubernetes `Job`, as rules of `retries`.
final class PodFailurePolicy {

    private PodFailurePolicy() {}

    static void put(Keys policy, JobDraft job) {
        List<Json> rules = new ArrayList<>();
        List<Json> uncounted = new ArrayList<>();
        List<Json> matched = new ArrayList<>();
        for (Keys rule : policy.each("rules")) {
            rule.approximated(
                    "onPodConditions", "a preemption or a lost node never counts as a retry");
            Keys codes = rule.at("onExitCodes");
            if (!codes.text("operator").orElse("").equals("In")) {
                rule.leftOut("onExitCodes", "list the codes in `retries.rules`");
                rule.meaningless("action");
                continue;
            }
            codes.meaningless("containerName");
            // The first rule with a code decides.
            List<Json> values =
                    codes.numbers("values").stream()
                            .filter(code -> !matched.contains(code))
                            .toList();
            matched.addAll(values);
            String action = rule.required("action", "FailJob, FailIndex, Ignore or Count");
            if (action.equals("Ignore")) {
                uncounted.addAll(values);
            } else if (!values.isEmpty()) {
                rules.add(
                        new JobDraft()
                                .put("exitCodes", new Json.Arr(values))
                                .put("action", action.startsWith("Fail") ? "fail" : "retry")
                                .build());
            }
            if (action.equals("FailJob") && job.has("array")) {
                rule.approximated("action", "the task fails, and the other tasks go on");
            }
        }
        if (!rules.isEmpty()) {
            job.putInRetries("rules", new Json.Arr(rules));
        }
        job.putRequeueCodes(uncounted);
    }
}
