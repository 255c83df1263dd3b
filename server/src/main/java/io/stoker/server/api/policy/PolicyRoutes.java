package io.stoker.server.api.policy;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.policy.Policy;
import io.stoker.api.policy.PolicyChange;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.setting.SettingRow;
import io.stoker.scheduler.network.Weights;
import io.stoker.scheduler.state.Policies;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.SettingFields;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import io.stoker.spec.text.WeightsFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `/api/v1/policies`.
public final class PolicyRoutes implements ResourceApi {
    private final Asking asking;
    private final Views views;

    public PolicyRoutes(Asking asking) {
        this.asking = asking;
        this.views = asking.controller().views();
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/policies",
                                "scheduler",
                                "The scheduler's policies",
                                request -> Reply.json(policy()))
                        .needs(AccessRole.VIEWER)
                        .replies(Policy.class),
                Route.put(
                                "/api/v1/policies",
                                "scheduler",
                                "Changes the policies that the body names",
                                this::changePolicy)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .takes(PolicyChange.class)
                        .replies(Policy.class));
    }

    private Policy policy() {
        PolicySpec now = views.policy();
        return new Policy(
                V1,
                "Policy",
                SettingFields.show(
                        PolicySettings.TABLE,
                        "",
                        now,
                        Map.of("health", now.healthMode(), "weights", weightsName(now)),
                        Policy.Spec.class),
                new Policy.Choices(
                        Policies.orderNames(),
                        Policies.placementNames(),
                        Policies.backfillNames(),
                        Policies.preemptionNames(),
                        Policies.defragmentNames(),
                        PolicySpec.HEALTH_MODES,
                        PolicySpec.RECOVERY_MODES,
                        List.of("off", "on"),
                        List.of("off", "on"),
                        List.of("off", "on")));
    }

    private Reply changePolicy(Request request) {
        Map<String, String> values = Bodies.fields(request, this::read);
        asking.change(
                request,
                key -> "spec." + SettingRow.nameOf(key),
                at ->
                        new ChangeSettings(
                                at, ChangeSettings.Kind.POLICY, "", values, Callers.by(request)));
        return Reply.json(policy());
    }

    private Map<String, String> read(Fields top) {
        Optional<Fields> inner = top.map("spec");
        Fields fields = inner.orElse(top);
        Map<String, String> values = SettingFields.read(PolicySettings.TABLE, "", fields);
        readWeights(values, views.policy(), fields);
        inner.ifPresent(Fields::finish);
        return values;
    }

    /// Checks the text under `weights`, and replaces it with what is stored.
    public static void readWeights(Map<String, String> values, PolicySpec known, Fields fields) {
        // The name that a reply gave changes nothing, so that a client can send back what it read.
        values.remove("weights", weightsName(known));
        values.computeIfPresent(
                "weights",
                (key, text) ->
                        text.equals(WeightsFile.BUILT_IN)
                                ? ""
                                : fields.made(key, "", () -> Weights.normalized(text)));
    }

    private static String weightsName(PolicySpec policy) {
        return policy.weights().isEmpty() ? WeightsFile.BUILT_IN : Weights.of(policy).checksum();
    }
}
