package io.stoker.server.api.lab;

import io.stoker.model.command.ChangeSettings;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.policy.PolicySpec;
import io.stoker.server.api.policy.PolicyRoutes;
import io.stoker.spec.document.Fields;
import io.stoker.spec.text.WeightsFile;
import java.util.Map;

/// The section `policy`. An export has every key, and a key that a file lacks is always kept.
final class PolicySection {

    private static final FileKeys<PolicySpec> KEYS = new FileKeys<>(PolicySettings.TABLE, true);

    private PolicySection() {}

    static Map<String, Object> write(PolicySpec policy) {
        Map<String, Object> keys = KEYS.write(policy, _ -> true);
        keys.put("health", policy.healthMode());
        keys.put("weights", policy.weights().isEmpty() ? WeightsFile.BUILT_IN : policy.weights());
        return keys;
    }

    static void read(Fields fields, LabPlan plan) {
        PolicySpec known = plan.views.policy();
        Map<String, String> values = KEYS.read(fields);
        PolicyRoutes.readWeights(values, known, fields);
        values.remove("health", known.healthMode());
        KEYS.merged(fields, () -> PolicySettings.TABLE.with(known, values))
                .filter(wanted -> !wanted.equals(known))
                .ifPresent(wanted -> {
                    Map<String, String> changed = PolicySettings.TABLE.difference(known, wanted);
                    plan.add(
                            LabPlan.Phase.SET,
                            at ->
                                    new ChangeSettings(
                                            at, ChangeSettings.Kind.POLICY, "", changed, plan.by));
                    plan.describe("policy", "", false, write(known), write(wanted), _ -> "");
                });
    }
}
