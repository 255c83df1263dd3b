package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.RecoveryCommand.RecoverJob;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.plan.GangPlacement;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decisions about spares: room that a gang keeps in its required domain, to replace its nodes that
/// fail.
///
/// When a node fails, the gang's place for its next attempt is kept at once: the workers that are
/// left stay where they are, those on the failed node move to spares. More nodes that fail before
/// the gang starts again take more spares. When there are too few, nothing is kept and the gang
/// waits in its queue.
///
/// The spares of an elastic gang that has shrunk become workers, until it has `workers` again.
///
/// Example: workers 0 to 3 on nodes a to d, two spares on e and f. Nodes b and c fail: the next
/// attempt has a, e, f, d.
final class SpareDecisions {

    private SpareDecisions() {}

    /// Adds the end of what is kept beside a gang whose attempt is over. Nobody runs there.
    static void release(Attempt attempt, List<Event> events) {
        for (Worker spare : attempt.spares()) {
            if (spare.holding()) {
                events.add(
                        new Event.AllocationReleased(
                                spare.job().id(), attempt.epoch(), spare.rank()));
            }
        }
    }

    /// Adds the end of a spare whose GPU failed, unless a worker of its gang is struck as well,
    /// which ends the attempt.
    static void strike(Worker spare, List<Worker> struck, List<Event> events) {
        boolean more =
                struck.stream()
                        .anyMatch(each -> each.attempt() == spare.attempt() && !each.spare());
        if (!more) {
            events.add(
                    new Event.AllocationReleased(
                            spare.job().id(), spare.attempt().epoch(), spare.rank()));
        }
    }

    /// Adds the place that is kept for a gang whose live attempt ends because a node failed.
    static void replace(ClusterState state, Job job, int failedNode, List<Event> events) {
        Attempt attempt = job.liveAttempt();
        if (job.spec().topology().spares() == 0 || attempt == null || job.claimed()) {
            return;
        }
        List<Allocation> members = attempt.members().stream().map(Worker::allocation).toList();
        List<Allocation> spares =
                attempt.spares().stream().filter(Worker::holding).map(Worker::allocation).toList();
        List<Allocation> next = next(state, job, members, spares, failedNode);
        if (next != null) {
            events.add(new Event.GangClaimed(job.id(), next));
        }
    }

    /// Keeps the place that the leader chose for a job after a failure. The choice was made from an
    /// older state, so the place is checked like any claim.
    static Decision recover(ClusterState state, RecoverJob c) {
        Job job = state.jobs().get(c.jobId());
        if (job == null
                || !job.mayWait()
                || job.attempts().isEmpty()
                || job.attempts().getLast().epoch() != c.epoch()
                || state.pausedBy(job.spec()).isPresent()) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        var events = new ArrayList<Event>();
        events.add(new Event.RecoveryChosen(job.id(), c.epoch(), c.recovery()));
        if (state.has(ClusterFeature.SPARES_BY_RISK) && reorders(state, c)) {
            events.add(
                    new Event.ClaimDropped(
                            job.id(),
                            "a spare with less failure risk replaces the lost worker",
                            true));
            events.add(new Event.GangClaimed(job.id(), c.workers()));
        } else if (!c.workers().isEmpty()) {
            var place = new GangPlacement(job.id(), c.workers());
            Decision claim =
                    ClaimDecisions.admit(
                            state,
                            new ClaimDecisions.Group(job.id(), List.of(place), List.of()),
                            true);
            if (claim.rejection().isPresent()) {
                return claim;
            }
            events.addAll(claim.events());
        }
        return Decision.done(events, job.id());
    }

    /// {@return whether the leader only gives other ranks to the places that the job has claimed}
    /// Only the leader knows the risk of nodes.
    private static boolean reorders(ClusterState state, RecoverJob c) {
        List<Allocation> kept =
                state.scheduling()
                        .claims()
                        .of(c.jobId())
                        .map(Claims.Claim::workers)
                        .orElse(List.of());
        var places = new ArrayList<Allocation>();
        kept.forEach(place -> places.add(place.withRank(0)));
        int rank = 0;
        for (Allocation place : c.workers()) {
            if (place.rank() != rank++ || !places.remove(place.withRank(0))) {
                return false;
            }
        }
        return rank > 0 && places.isEmpty();
    }

    /// {@return what becomes of a kept place that can not be taken any more; empty when it is given
    /// up}
    static List<Event> again(ClusterState state, Claims.Claim broken) {
        Job job = state.jobs().get(broken.job().jobId());
        if (job == null
                || job.spec().topology().spares() == 0
                || !job.mayWait()
                || state.pausedBy(job.spec()).isPresent()) {
            return List.of();
        }
        List<Allocation> next = next(state, job, broken.workers(), List.of(), -1);
        return next == null ? List.of() : List.of(new Event.GangClaimed(job.id(), next));
    }

    /// {@return the places with those that can not be used replaced by spares; null when there are
    /// too few}
    private static @Nullable List<Allocation> next(
            ClusterState state,
            Job job,
            List<Allocation> members,
            List<Allocation> held,
            int failedNode) {
        JobSpec spec = job.spec();
        int size = Math.min(members.size(), spec.workers());
        Rules rules = state.rules();
        Run run = Run.claim(job.pending(), state.lastAt(), 0);
        Exclusions excluded =
                !state.has(ClusterFeature.SCHEDULING_RULES)
                        ? new Exclusions()
                        : rules.exclusions(run);
        Predicate<Allocation> usable =
                place ->
                        usable(state, job, place, failedNode)
                                && excluded.reason(spec, List.of(place)).isEmpty()
                                && rules.excludesGang(run, List.of(place)).isEmpty();
        // An attempt begins with at most `workers`, so members beyond those count as spares.
        var spares = new ArrayList<>(held);
        spares.addAll(members.subList(size, members.size()));
        spares.removeIf(usable.negate());
        members.stream()
                .filter(usable)
                .findFirst()
                .ifPresent(survivor ->
                        spares.removeIf(spare ->
                                rules.excludesGang(run, List.of(survivor, spare)).isPresent()));
        var next = new ArrayList<Allocation>(size + spares.size());
        for (Allocation place : members.subList(0, size)) {
            if (usable.test(place)) {
                next.add(place.withRank(next.size()));
            } else if (spares.isEmpty()) {
                return null;
            } else {
                next.add(spares.removeFirst().withRank(next.size()));
            }
        }
        for (Allocation left : spares) {
            next.add(left.withRank(next.size()));
        }
        while (!next.isEmpty() && !spec.mayStartWith(next.size())) {
            next.removeLast();
        }
        return next.isEmpty() || rules.excludesGang(run, next).isPresent() ? null : next;
    }

    private static boolean usable(ClusterState state, Job job, Allocation place, int failedNode) {
        return place.nodeId() != failedNode
                && ClaimDecisions.standing(state, job, place)
                && ClaimDecisions.coverable(
                        state, place.nodeId(), List.of(), 0, Collections.emptySet());
    }
}
