package io.stoker.server.api.policy;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.policy.Policy;
import io.stoker.api.policy.PolicyChange;
import io.stoker.model.AccessRole;
import io.stoker.model.Command;
import io.stoker.model.FeatureLevel;
import io.stoker.model.PolicySpec;
import io.stoker.scheduler.network.Weights;
import io.stoker.scheduler.state.Policies;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.text.WeightsFile;
import java.util.List;
import java.util.Optional;

/// `/api/v1/policies`.
public final class PolicyRoutes implements ResourceApi {
    private static final long MAX_MILLIS = 365 * 86_400_000L;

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
                new Policy.Spec(
                        now.order(),
                        now.place(),
                        now.backfill(),
                        now.preemption(),
                        now.defragment(),
                        now.elastic(),
                        now.strict(),
                        now.ageingPerHour(),
                        now.reserveAfterMillis() / 1000.0,
                        now.usageHalfLifeMillis() / 1000.0,
                        now.healthMode(),
                        now.recovery(),
                        now.backfillDepth(),
                        weightsName(now),
                        Quantities.durationText(now.lostAfterMillis()),
                        now.privateShm()),
                new Policy.Choices(
                        Policies.orderNames(),
                        Policies.placementNames(),
                        Policies.backfillNames(),
                        Policies.preemptionNames(),
                        Policies.defragmentNames(),
                        PolicySpec.HEALTH_MODES,
                        PolicySpec.RECOVERY_MODES));
    }

    private Reply changePolicy(Request request) {
        PolicySpec before = views.policy();
        PolicySpec wanted = Bodies.fields(request, fields -> changed(before, fields));
        if (!wanted.health().equals(before.health())) {
            asking.requireFeatureLevel(FeatureLevel.SERVICES, "health modes");
        }
        if (wanted.recovers()) {
            asking.requireFeatureLevel(FeatureLevel.SERVICES, "recovery strategies");
        }
        if (wanted.backfillDepth() != 0) {
            asking.requireFeatureLevel(FeatureLevel.SEVENTH, "backfill depths");
        }
        if (wanted.order().equals(PolicySpec.LEARNED_ORDER) || !wanted.weights().isEmpty()) {
            asking.requireFeatureLevel(FeatureLevel.SEVENTH, "learned orders");
        }
        if (wanted.lostAfterMillis() != 0 || wanted.privateShm()) {
            asking.requireFeatureLevel(
                    FeatureLevel.RELEASE_0_4, "the policies lostAfter and privateShm");
        }
        if (!wanted.equals(before)) {
            asking.ask(at -> new Command.SetPolicy(at, wanted, Callers.by(request)));
        }
        return Reply.json(policy());
    }

    private static PolicySpec changed(PolicySpec before, Fields top) {
        Optional<Fields> inner = top.map("spec");
        Fields fields = inner.orElse(top);
        PolicySpec changed =
                before.withOrder(fields.text("order").orElse(before.order()))
                        .withPlace(fields.text("place").orElse(before.place()))
                        .withBackfill(fields.text("backfill").orElse(before.backfill()))
                        .withBackfillDepth(
                                (int)
                                        fields.whole(
                                                        "backfillDepth",
                                                        0,
                                                        PolicySpec.MAX_BACKFILL_DEPTH)
                                                .orElse(before.backfillDepth()))
                        .withWeights(weights(before, fields))
                        .withPreemption(fields.text("preemption").orElse(before.preemption()))
                        .withDefragment(fields.text("defragment").orElse(before.defragment()))
                        .withHealth(
                                fields.text("health")
                                        .filter(mode -> !mode.equals(before.healthMode()))
                                        .orElse(before.health()))
                        .withRecovery(fields.text("recovery").orElse(before.recovery()))
                        .withElastic(fields.truth("elastic").orElse(before.elastic()))
                        .withStrict(fields.truth("strict").orElse(before.strict()))
                        .withAgeingPerHour(
                                (int)
                                        fields.whole(
                                                        "ageingPerHour",
                                                        0,
                                                        Policies.MOST_AGEING_PER_HOUR)
                                                .orElse(before.ageingPerHour()))
                        .withReserveAfterMillis(
                                fields.thousandths("reserveAfterSeconds", 0, MAX_MILLIS)
                                        .orElse(before.reserveAfterMillis()))
                        .withUsageHalfLifeMillis(
                                fields.thousandths("usageHalfLifeSeconds", 0, MAX_MILLIS)
                                        .orElse(before.usageHalfLifeMillis()))
                        .withPrivateShm(fields.truth("privateShm").orElse(before.privateShm()));
        long lostAfterMillis = fields.durationMillis("lostAfter").orElse(before.lostAfterMillis());
        PolicySpec whole =
                fields.made(
                        "lostAfter", changed, () -> changed.withLostAfterMillis(lostAfterMillis));
        inner.ifPresent(Fields::finish);
        return whole;
    }

    private static String weightsName(PolicySpec policy) {
        return policy.weights().isEmpty() ? WeightsFile.BUILT_IN : Weights.of(policy).checksum();
    }

    /// The name that a reply gave changes nothing, so that a client can send back what it read.
    private static String weights(PolicySpec before, Fields fields) {
        String given = fields.text("weights").orElse(weightsName(before));
        if (given.equals(weightsName(before))) {
            return before.weights();
        }
        return given.equals(WeightsFile.BUILT_IN)
                ? ""
                : fields.made("weights", before.weights(), () -> Weights.normalized(given));
    }
}
