package io.stoker.kubernetes;

import io.stoker.control.kubernetes.PodMoves;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Traits;
import io.stoker.model.Command;
import io.stoker.model.feature.PodJob;
import io.stoker.server.http.StoredText;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/// Gets kube-scheduler to accept the planned node of each pod of a gang. A refused pod moves, or
/// its gang gives its places back.
final class Places {
    /// Longer than kube-scheduler's maximum backoff.
    private static final long FILTER_MILLIS = 45_000;

    /// Longer than kube-scheduler waits for volumes and devices.
    static final long PREPARE_MILLIS = 660_000;

    /// The devices of a pod that has just ended are free a moment later.
    private static final long DEALLOCATE_MILLIS = 3_000;

    private final Cache cache;
    private final PodNodes nodes;
    private final SchedulerCalls scheduler;
    private final Explanations explanations;

    Places(Cache cache, PodNodes nodes, SchedulerCalls scheduler, Explanations explanations) {
        this.cache = cache;
        this.nodes = nodes;
        this.scheduler = scheduler;
        this.explanations = explanations;
    }

    void assign(Gang gang, Map<Tracked, Slot> chosen) {
        for (Tracked one : gang.waiting) {
            Slot slot = chosen.get(one);
            if (slot == null
                    || one.place == null
                    || !one.place.as.equals(slot.as())
                    || !one.place.node.equals(slot.node())) {
                one.unplace();
                one.place =
                        slot == null ? null : new Tracked.Place(slot.as(), slot.node(), cache.now);
                gang.progressAt = slot == null ? gang.progressAt : cache.now;
            }
            if (slot != null) {
                explanations.wake(one);
            }
        }
    }

    static boolean refuses(Tracked one, Slot slot) {
        return one.filter != null && !one.filter.nodes().contains(slot.node());
    }

    /// {@return whether kube-scheduler waits to bind every pod} It counts those as on their nodes,
    /// so it has checked the rules between them.
    boolean allHeld(ClusterState state, Gang gang, Job job, Map<Tracked, Slot> chosen) {
        Tracked missing = null;
        boolean preparing = false;
        for (var pair : chosen.entrySet()) {
            Tracked one = pair.getKey();
            Tracked.Place place = Objects.requireNonNull(one.place);
            if (refuses(one, pair.getValue())) {
                move(state, gang, job, one, pair.getValue());
                return false;
            }
            if (one.held != null || MemberRules.follows(one, chosen.keySet())) {
                continue;
            }
            if ((place.rejected || staysRejected(job, one, place.node))
                    && !place.accepted
                    && cache.expired(gang, place.since, DEALLOCATE_MILLIS)) {
                giveUp(
                        state,
                        gang,
                        job,
                        one,
                        StoredText.plain(one.needs().filters().unschedulable()));
                return false;
            }
            missing = one;
            preparing |= place.accepted && !GangJobs.isPlain(one);
        }
        // kube-scheduler may still be working through the pods that came earlier.
        long since =
                missing != null && missing.answered == null && !missing.needs().filters().rejected()
                        ? Math.clamp(
                                cache.newPodAt, gang.progressAt, gang.progressAt + PREPARE_MILLIS)
                        : gang.progressAt;
        if (missing != null
                && cache.expired(gang, since, preparing ? PREPARE_MILLIS : FILTER_MILLIS)) {
            chosen.keySet().stream()
                    .filter(one -> one.held == null)
                    .forEach(one -> one.offer = null);
            giveUp(state, gang, job, missing, "timeout");
        }
        return missing == null;
    }

    /// kube-scheduler's refusal may be older than the place and still hold: a plain pod's first
    /// plan does not wait for it, and a conflicting pod may have come since.
    private boolean staysRejected(Job job, Tracked one, String node) {
        boolean unfiltered =
                one.needs().filters().unsupported().isEmpty()
                        && job.attemptCount() == 1
                        && job.spec().labels().containsKey(PodJob.NEVER_PREEMPTS);
        return one.needs().filters().rejected()
                && (unfiltered && one.answered == null
                        || !nodes.conflicts.colliding(one, node).isEmpty());
    }

    private void move(ClusterState state, Gang gang, Job job, Tracked one, Slot slot) {
        List<String> offered = Objects.requireNonNull(one.filter).nodes();
        Set<String> passed = new LinkedHashSet<>(offered);
        // A spread constraint may allow the planned nodes in another order.
        for (Tracked other : gang.waiting) {
            if (!one.needs().filters().spreads().isEmpty()
                    && other.place instanceof Tracked.Place place
                    && !place.accepted
                    && passed.contains(place.node)
                    && one.isLike(other)
                    && job.spec()
                            .workerOf(place.as.rank())
                            .equals(job.spec().workerOf(slot.as().rank()))) {
                other.place = one.place;
                one.place = place;
                return;
            }
        }
        Optional<LongFunction<Command>> move =
                PodMoves.plan(
                        state, cache.now, slot.worker(), node -> passed.contains(node.name()));
        if (move.isPresent()) {
            cache.proposeForJob(job.id(), move.get());
        } else if (one.pod.traits().exclusive().contains(Traits.DEVICES)
                && cache.now < Objects.requireNonNull(one.place).since + DEALLOCATE_MILLIS) {
            scheduler.answer(
                    one, Extender.Answer.error("waiting for the devices of node " + slot.node()));
        } else {
            if (othersAccepted(gang, one)) {
                // This offer holds only beside their places, so it must not narrow the next plan.
                scheduler.answer(one, Extender.Answer.error("the pod is placed again"));
            } else {
                nodes.offered(state, gang, one, offered);
            }
            giveUp(
                    state,
                    gang,
                    job,
                    one,
                    "node %s does not pass, and those that do are full".formatted(slot.node()));
        }
    }

    private static boolean othersAccepted(Gang gang, Tracked one) {
        return gang.waiting.stream()
                .anyMatch(other -> other != one && other.place != null && other.place.accepted);
    }

    void giveUp(ClusterState state, Gang gang, Job job, Tracked one, String detail) {
        boolean conflict =
                othersAccepted(gang, one) || cache.of(job.id()).stream().anyMatch(Tracked::alive);
        // Otherwise it might empty one node after another.
        if (one.place != null
                && nodes.conflicts.colliding(one, one.place.node).isEmpty()
                && !job.spec().labels().containsKey(PodJob.NEVER_PREEMPTS)) {
            gang.unexplainedUntil = cache.now + PREPARE_MILLIS;
        }
        gang.conflict =
                "kube-scheduler did not accept pod %s%s: %s"
                        .formatted(
                                one.pod.name(), conflict ? " together with its gang" : "", detail);
        if (conflict) {
            // The same plan would fail in the same way, and holds GPUs each time.
            gang.pausedUntil = cache.now + (1_000L << Math.min(gang.conflicts++, 6));
            gang.tried.add(gang.domain);
        }
        requeue(state, gang, job, gang.conflict);
    }

    void requeue(ClusterState state, Gang gang, Job job, String why) {
        gang.expectedUntil = 0;
        gang.adoptedUntil = 0;
        gang.layoutUntil = 0;
        assign(gang, Map.of());
        cache.requeue(state, job, why, false);
    }
}
