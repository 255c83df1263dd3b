package io.stoker.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A service as the cluster state stores it. It owns one job for each replica.
///
/// @param version grows with each change, so that a status planned for an older one is refused
/// @param revisions the newest templates and those that are still needed, oldest first; the last is
///   that of `spec`
/// @param desired how many replicas it should have
/// @param decisions the newest changes of `desired`, oldest first
public record Service(
        ServiceSpec spec,
        long version,
        List<Revision> revisions,
        int desired,
        List<ScaleDecision> decisions,
        ServiceStatus status)
        implements Resource {
    /// The kind of its [Subject].
    public static final String KIND = "service";

    /// Maximum number in one cluster.
    public static final int MAX_SERVICES = 1_000;

    private static final int DECISIONS_KEPT = 10;

    /// One template, numbered from 1.
    public record Revision(int number, long createdAt, ReplicaTemplate template) {}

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
        return new Service(spec, version + 1, revisions, desired, decisions, value);
    }

    /// {@return the next version, with the nearest allowed number of replicas}
    public Service scaled(long at, int replicas, Trigger trigger, String reason) {
        int to = spec.scaling().clamp(replicas);
        var all = new ArrayList<>(decisions);
        if (to != desired) {
            all.add(new ScaleDecision(at, desired, to, trigger, reason));
        }
        return new Service(spec, version + 1, revisions, to, all, status);
    }
}
