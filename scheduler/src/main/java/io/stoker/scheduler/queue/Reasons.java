package io.stoker.scheduler.queue;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Realm;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.capacity.Shortage;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Why jobs wait, as one cycle left it: an immutable picture that any thread may read. Cheap to
/// make: it lists kinds of jobs that were refused one by one, and keeps one entry for all kinds
/// that were refused together; parts that did not change are shared with the picture before.
public final class Reasons {

    /// Nothing is known yet.
    static final Reasons NONE =
            new Reasons(
                    List.of(),
                    List.of(),
                    ShapeKeys.PLAIN,
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap());

    /// In place of a job's number.
    private static final long FIRST_OF_SHAPE = Long.MIN_VALUE;

    /// What one demand's shapes wait for.
    ///
    /// @param key the demand
    /// @param own reasons of shapes that have one of their own
    /// @param shortage the reason of all others, if they were refused together
    /// @param lanes reasons of shapes that a quota refused together
    record OfDemand(
            Demand.Key key,
            OwnReasons.Snapshot own,
            Optional<Shortage> shortage,
            Map<LaneName, Own> lanes) {

        /// {@return that all its shapes may start, or were not looked at}
        static OfDemand none(Demand.Key key) {
            return new OfDemand(
                    key, OwnReasons.Snapshot.EMPTY, Optional.empty(), Collections.emptyMap());
        }

        boolean isNone() {
            return own.size() == 0 && shortage.isEmpty() && lanes.isEmpty();
        }

        private @Nullable Own find(Shape.Key shape) {
            Own found = own.get(shape);

            return found != null || shape.elastic().active() || !shape.roles().isEmpty()
                    ? found
                    : lanes.get(new LaneName(shape.queue(), shape.workers()));
        }

        private PendingReason reason(Shape.Key shape) {
            Own found = find(shape);
            if (found != null) {
                return found.reason();
            }
            return shortage.isPresent()
                    ? shortage.get().reason(shape.workers(), shape.worker(), 0)
                    : new PendingReason.NotEvaluated();
        }
    }

    /// @param byRule whether the shape would wait even with room, and first in line
    record Own(PendingReason reason, boolean byRule) {}

    record LaneName(String queue, int workers) {}

    /// A job that others may not pass.
    ///
    /// @param realm where
    /// @param jobId the job
    /// @param shape its kind
    /// @param behind the demands that must wait for it
    public record Blocked(Realm realm, long jobId, Shape.Key shape, Set<Demand.Key> behind) {
        public Blocked {
            behind = new LinkedHashSet<>(behind);
        }
    }

    private final List<OfDemand> demands;
    private final List<Blocked> blocked;
    private final ShapeKeys keys;
    private final Map<Shape.Key, PendingReason> barred;
    private final Map<Long, PendingReason> setAside;

    /// @param barred kinds of jobs that reservations kept waiting; never changed afterwards
    Reasons(
            List<OfDemand> demands,
            List<Blocked> blocked,
            ShapeKeys keys,
            Map<Shape.Key, PendingReason> barred,
            Map<Long, PendingReason> setAside) {
        this.setAside = setAside;
        this.barred = barred;
        this.demands = demands;
        this.keys = keys;
        this.blocked = blocked;
    }

    /// {@return why this job waits; empty when no cycle has seen a job that wants such GPUs}
    public Optional<PendingReason> reasonFor(long jobId, JobSpec spec, List<Integer> avoidNodes) {
        return reasonFor(jobId, spec, avoidNodes, spec.priority());
    }

    Optional<PendingReason> reasonFor(
            long jobId, JobSpec spec, List<Integer> avoidNodes, int priority) {
        PendingReason aside =
                setAside.isEmpty() ? null : setAside.get(PendingQueue.asideKey(jobId, spec));
        return aside != null
                ? Optional.of(aside)
                : find(keys.of(spec, sorted(avoidNodes), priority), jobId);
    }

    /// {@return why the first job of this kind waits; empty when no cycle has seen a job that wants
    /// such GPUs}
    public Optional<PendingReason> reasonFor(JobSpec spec, List<Integer> avoidNodes) {
        return find(keys.of(spec, sorted(avoidNodes), spec.priority()), FIRST_OF_SHAPE);
    }

    /// {@return the jobs and arrays whose reason may differ from that of others of their shape}
    public Set<Long> namedJobs() {
        Set<Long> named = new LinkedHashSet<>(setAside.keySet());
        blocked.forEach(one -> named.add(one.jobId()));
        return named;
    }

    private static List<Integer> sorted(List<Integer> nodes) {
        return nodes.isEmpty() ? List.of() : nodes.stream().distinct().sorted().toList();
    }

    private Optional<PendingReason> find(Shape.Key shape, long jobId) {
        Demand.Key wanted = new Demand.Key(shape.realm(), shape.worker().gpus());
        for (OfDemand demand : demands) {
            if (demand.key().equals(wanted)) {
                PendingReason own = demand.reason(shape);
                if (demand.find(shape) instanceof Own found && found.byRule()) {
                    return Optional.of(own);
                }
                return Optional.of(barred.getOrDefault(shape, behind(wanted, shape, jobId, own)));
            }
        }
        return Optional.empty();
    }

    private PendingReason behind(
            Demand.Key demand, Shape.Key shape, long jobId, PendingReason own) {
        for (Blocked each : blocked) {
            boolean itself =
                    jobId != FIRST_OF_SHAPE ? jobId == each.jobId() : shape.equals(each.shape());
            if (each.realm() == shape.realm() && !itself && each.behind().contains(demand)) {
                return new PendingReason.Priority(each.jobId());
            }
        }
        return own;
    }
}
