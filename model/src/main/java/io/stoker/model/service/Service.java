package io.stoker.model.service;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.route.RouteRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A service as the cluster state stores it. It owns one job for each replica.
///
/// @param version grows with each change, so that a status planned for an older one is refused
/// @param revisions the newest templates and those that are still needed, oldest first; the last is
///   that of `spec`
/// @param desired how many replicas it should have
/// @param decisions the newest changes of `desired`, oldest first
/// @param keptOwner the owner while the replicas run as another user, otherwise empty
/// @param scaledDownBy the operator who lowered its bounds of replicas, otherwise empty
@RecordBuilder
public record Service(
        ServiceSpec spec,
        long version,
        List<Revision> revisions,
        int desired,
        List<ScaleDecision> decisions,
        ServiceStatus status,
        String keptOwner,
        String scaledDownBy)
        implements Resource {
    /// The kind of its [Subject].
    public static final String KIND = "service";

    /// Maximum number in one cluster.
    public static final int MAX_SERVICES = 1_000;

    private static final int DECISIONS_KEPT = 10;

    /// One template, numbered from 1.
    ///
    /// @param settings empty while those of the service's `spec` apply
    @RecordBuilder
    public record Revision(
            int number, long createdAt, ReplicaTemplate template, Optional<Settings> settings) {}

    /// What belongs to a revision, but can change without new replicas.
    public record Settings(RouteRules route, long startTimeoutMillis) {}

    /// One change of the desired number of replicas.
    public record ScaleDecision(long at, int from, int to, Trigger trigger, String reason) {}

    /// What led to a [ScaleDecision].
    public enum Trigger {
        /// A user changed the bounds.
        MANUAL,
        /// Measured load.
        REACTIVE,
        /// A forecast.
        PREDICTIVE
    }

    public Service {
        revisions = List.copyOf(revisions);
        decisions =
                List.copyOf(
                        decisions.subList(
                                Math.max(0, decisions.size() - DECISIONS_KEPT), decisions.size()));
    }

    public Service withScaledDownBy(String by) {
        return ServiceBuilder.builder(this).scaledDownBy(by).build();
    }

    public boolean differsOnlyInVersion(Service other) {
        return ServiceBuilder.builder(this).version(other.version).build().equals(other);
    }

    /// {@return whether these bounds are above those to which an operator has scaled it down}
    public boolean exceedsOperatorBounds(int min, int max) {
        return !scaledDownBy.isEmpty()
                && (min > spec.scaling().min() || max > spec.scaling().max());
    }

    /// {@return the user who may change it, beside operators}
    public String owner() {
        return keptOwner.isEmpty() ? spec.template().job().user() : keptOwner;
    }

    public String name() {
        return spec.name();
    }

    @Override
    public Subject subject() {
        return Subject.of(KIND, name()).in(spec.template().job().queue());
    }

    public Optional<Revision> revision(int number) {
        return revisions.stream().filter(one -> one.number() == number).findFirst();
    }

    /// {@return the revision that new replicas run}
    public Revision target() {
        return revision(status.target()).orElseThrow();
    }

    /// {@return the next version, with this status}
    public Service withStatus(ServiceStatus value) {
        return ServiceBuilder.builder(this).version(version + 1).status(value).build();
    }

    /// {@return the next version, with the nearest allowed number of replicas}
    public Service scaled(long at, int replicas, Trigger trigger, String reason) {
        int to = spec.scaling().clamp(replicas);
        var all = new ArrayList<>(decisions);
        if (to != desired) {
            all.add(new ScaleDecision(at, desired, to, trigger, reason));
        }
        return new Service(spec, version + 1, revisions, to, all, status, keptOwner, scaledDownBy);
    }

    /// {@return the revision that a rollback returns to; 0 for none}
    public int previous() {
        Revision last = revisions.getLast();
        // During or after a failed rollout, "back" is the revision that last worked.
        if (status.stable() != 0 && status.stable() != last.number()) {
            return status.stable();
        }
        return revisions.reversed().stream()
                .filter(one -> !one.template().equals(last.template()))
                .mapToInt(Revision::number)
                .findFirst()
                .orElse(0);
    }

    public Settings settings(int revision) {
        return revision(revision)
                .flatMap(Revision::settings)
                .orElseGet(() -> new Settings(spec.route(), spec.rollout().timeoutMillis()));
    }

    /// {@return the revision whose route and queue gateways apply: the stable one while it serves}
    public Revision routed() {
        return revision(status.stable())
                .filter(one -> serves(one.number()))
                .orElseGet(this::target);
    }

    /// {@return the `route.models` of all revisions that serve or are about to}
    public List<String> models() {
        return revisions.stream()
                .filter(one -> serves(one.number()))
                .flatMap(one -> settings(one.number()).route().models().stream())
                .distinct()
                .toList();
    }

    /// {@return the names that no other service may have}
    public List<String> claimedModels() {
        return Stream.of(spec.models(), models(), settings(status.stable()).route().models())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    private boolean serves(int revision) {
        return status.wanted().contains(revision) || status.runs(revision);
    }

    /// {@return how many replicas a revision should have} Each side of a canary is rounded up,
    /// unless the rollout's rules put room before capacity.
    public int desired(int revision) {
        int percent = status.canary().active() ? status.canary().percent() : 100;
        int newest = Math.ceilDiv(desired * percent, 100);
        if (revision == status.target()) {
            return newest;
        }
        if (desired == 0 || !status.wanted().contains(revision)) {
            return 0;
        }
        return spec.rollout().unavailable() > 0
                ? Math.max(1, desired - newest)
                : Math.ceilDiv(desired * (100 - percent), 100);
    }
}
