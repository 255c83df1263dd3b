package io.stoker.control.decide;

import io.stoker.control.kubernetes.PodSizes;
import io.stoker.control.node.NodeSum;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.PowerEvent;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.feature.PodJob;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.measure.IdleAction;
import io.stoker.model.node.ForeignUse;
import io.stoker.model.node.NodeState;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.Eviction;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.model.queue.QueueTiers;
import io.stoker.scheduler.placement.PlaceShape;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decisions about places that are kept, and about those who are stopped for them.
///
/// A place may be kept where the live gangs that stay, the places kept before and this one fit
/// together: what is in its way belongs to gangs that have been told to stop, or to workers that
/// have been told to leave theirs, so it will be free. Whoever is to be stopped for it is stopped
/// only if it is kept (invariant I8).
public final class ClaimDecisions {

    private ClaimDecisions() {}

    /// What stands and falls together: the place of one job, those who are stopped for it, and the
    /// new places of those among them that go on elsewhere.
    ///
    /// @param jobId the job
    public record Group(long jobId, List<GangPlacement> claims, List<Eviction> evictions) {

        /// {@return all jobs that it says something about}
        Set<Long> jobs() {
            var jobs = new TreeSet<Long>();
            claims.forEach(claim -> jobs.add(claim.jobId()));
            evictions.forEach(eviction -> jobs.add(eviction.jobId()));
            return jobs;
        }
    }

    /// {@return the parts of a plan that are decided one by one, in the order of its claims}
    public static List<Group> groups(Plan plan) {
        Map<Long, Long> lead = new LinkedHashMap<>();
        for (Eviction eviction : plan.evictions()) {
            lead.put(eviction.jobId(), eviction.forJobId());
        }
        Map<Long, Group> groups = new LinkedHashMap<>();
        for (GangPlacement claim : plan.claims()) {
            long jobId = lead.getOrDefault(claim.jobId(), claim.jobId());
            group(groups, jobId).claims().add(claim);
        }
        for (Eviction eviction : plan.evictions()) {
            group(groups, eviction.forJobId()).evictions().add(eviction);
        }
        return List.copyOf(groups.values());
    }

    private static Group group(Map<Long, Group> groups, long jobId) {
        return groups.computeIfAbsent(
                jobId, id -> new Group(id, new ArrayList<>(), new ArrayList<>()));
    }

    /// Decides one group. The plan was made from an older state, so everything is checked again.
    static Decision admit(ClusterState state, Group group) {
        return admit(state, group, false);
    }

    /// {@return the events of all groups, if they hold as one; else none} A victim of one group may
    /// move into room that a later group frees.
    static List<Event> admitTogether(ClusterState state, List<Group> groups) {
        if (groups.size() < 2
                || !state.has(ClusterFeature.JOINT_CLAIMS)
                || !groups.stream()
                        .allMatch(group ->
                                group.claims().stream()
                                        .anyMatch(claim -> claim.jobId() == group.jobId()))) {
            return List.of();
        }
        return admit(
                        state,
                        new Group(
                                groups.getFirst().jobId(),
                                groups.stream().flatMap(group -> group.claims().stream()).toList(),
                                groups.stream()
                                        .flatMap(group -> group.evictions().stream())
                                        .toList()))
                .events();
    }

    /// @param draining whether the job's last workers may still be stopping
    static Decision admit(ClusterState state, Group group, boolean draining) {
        Set<Attempt> victims = new LinkedHashSet<>();
        var events = new ArrayList<Event>();
        for (Eviction eviction : group.evictions()) {
            Job job = state.jobs().get(eviction.jobId());
            Attempt live = job == null ? null : job.liveAttempt();
            if (job == null
                    || live == null
                    || live.epoch() != eviction.epoch()
                    || job.id() == group.jobId()
                    || !victims.add(live)) {
                return stale(group.jobId(), "job %d runs no more".formatted(eviction.jobId()));
            }
            if (isProtected(state, job, eviction)) {
                return stale(group.jobId(), "the queue of job %d protects it".formatted(job.id()));
            }
            stop(state, job, live, eviction, events);
        }
        Map<Integer, List<Allocation>> wanted = new LinkedHashMap<>();
        Rules rules = state.rules();
        Set<Long> leaving = epochs(victims);
        Map<Run, List<Allocation>> runs = new LinkedHashMap<>();
        boolean leads = false;
        for (GangPlacement claim : group.claims()) {
            leads |= claim.jobId() == group.jobId();
            Job job = ArrayDecisions.find(state, claim.jobId());
            if (job == null
                    || !mayClaim(job, victims, draining)
                    || job.liveAttempt() != null && endsWhenStopped(state, job)) {
                return stale(claim.jobId(), "it does not wait for a place");
            }
            if (state.has(ClusterFeature.POD_PREEMPTIONS)
                    && PodJob.neverPreempts(job.spec())
                    && group.evictions().stream().anyMatch(one -> one.forJobId() == job.id())) {
                return stale(job.id(), "its pods do not preempt any more");
            }
            Run run = Run.claim(job.pending(), state.lastAt(), 0);
            runs.put(run, claim.workers());
            Optional<String> wrong =
                    PlanLimits.throttled(state, rules, run)
                            .or(() ->
                                    rules.excludes(run, claim.workers())
                                            .map(PendingReason::message))
                            .or(() -> PlaceShape.mismatch(job.spec(), claim.workers()));
            if (wrong.isPresent()) {
                return stale(claim.jobId(), wrong.get());
            }
            if (!state.scheduling().permitsLater(job.spec().topology(), claim.workers(), leaving)) {
                return stale(
                        claim.jobId(),
                        "another job keeps a domain there to itself, or must not be met");
            }
            for (Allocation worker : claim.workers()) {
                wanted.computeIfAbsent(worker.nodeId(), _ -> new ArrayList<>()).add(worker);
                if (!standing(state, job, worker)) {
                    return stale(claim.jobId(), "node %d takes no work".formatted(worker.nodeId()));
                }
            }
            var claimed = new Event.GangClaimed(job.id(), claim.workers());
            Decision kept = Decision.done(List.of(claimed), job.id());
            events.addAll(ArrayDecisions.withRecord(state, job.id(), kept).events());
        }
        if (!leads) {
            return stale(group.jobId(), "no place is kept for it");
        }
        for (var node : wanted.entrySet()) {
            if (!coverable(state, node.getKey(), node.getValue(), 0, victims)) {
                return stale(group.jobId(), "node %d has no room for it".formatted(node.getKey()));
            }
        }
        List<Allocation> all = wanted.values().stream().flatMap(List::stream).toList();
        Optional<PendingReason> refusal =
                state.scheduling()
                        .askLater(
                                all,
                                leaving,
                                () ->
                                        runs.entrySet().stream()
                                                .flatMap(one ->
                                                        rules
                                                                .refusesTaken(
                                                                        one.getKey(),
                                                                        one.getValue())
                                                                .stream())
                                                .findFirst());
        if (refusal.isPresent()) {
            return stale(group.jobId(), refusal.get().message());
        }
        return Decision.done(events, group.jobId());
    }

    private static boolean isProtected(ClusterState state, Job job, Eviction eviction) {
        return eviction.why() == Eviction.Why.IDLE
                ? UseDecisions.idleStop(state, job, state.lastAt()).isEmpty()
                : QueueTiers.isProtected(job.spec(), state.queues()::get);
    }

    private static Set<Long> epochs(Set<Attempt> attempts) {
        var epochs = new TreeSet<Long>();
        attempts.forEach(attempt -> epochs.add(attempt.epoch()));
        return epochs;
    }

    private static void stop(
            ClusterState state, Job job, Attempt live, Eviction eviction, List<Event> events) {
        Cause cause = eviction.why() == Eviction.Why.MIGRATION ? Cause.MIGRATED : Cause.PREEMPTED;
        String message =
                switch (eviction.why()) {
                    case PREEMPTION -> "stopped to make room for job %d";
                    case RECLAIM -> "stopped because job %d's queue wants its share back";
                    case IDLE -> "stopped because its GPUs were idle, and job %d waited for them";
                    case OWNER -> "stopped because job %d's queue owns this node";
                    case MIGRATION -> "moved to make room for job %d";
                };
        if (eviction.why() == Eviction.Why.IDLE
                && UseDecisions.idleStop(state, job, state.lastAt()).orElseThrow().action()
                        == IdleAction.CANCEL) {
            String why = message.formatted(eviction.forJobId());
            events.addAll(
                    JobDecisions.cancel(
                                    state,
                                    new Command.CancelJob(state.lastAt(), job.id(), "stoker", why))
                            .events());
            return;
        }
        events.addAll(JobEnds.endAttempt(job, live, cause, message.formatted(eviction.forJobId())));
        events.add(
                endsWhenStopped(state, job)
                        ? new Event.JobFinished(
                                job.id(),
                                JobState.FAILED,
                                cause,
                                0,
                                message.formatted(eviction.forJobId()))
                        : new Event.JobRequeued(job.id(), cause, job.retries(), 0, -1));
        if (eviction.why() == Eviction.Why.IDLE
                && !endsWhenStopped(state, job)
                && startsOverAgain(job)) {
            events.add(
                    new Event.JobHeld(
                            job.id(),
                            AutomaticHold.holder(AutomaticHold.IDLE, state.featureLevel())));
        }
    }

    /// Such a job would repeat its work, become idle at the same point, and be stopped for ever.
    private static boolean startsOverAgain(Job job) {
        return job.attempts().reversed().stream()
                .takeWhile(one -> one.savedMillis() == 0)
                .anyMatch(one -> one.cause() == Cause.PREEMPTED);
    }

    private static boolean endsWhenStopped(ClusterState state, Job job) {
        return NoRequeue.of(job.spec()) && state.has(ClusterFeature.NO_REQUEUE);
    }

    private static boolean mayClaim(Job job, Set<Attempt> victims, boolean draining) {
        Attempt live = job.liveAttempt();
        return !job.claimed()
                && (live == null
                        ? job.eligible() || draining && job.mayWait()
                        : victims.contains(live));
    }

    /// {@return whether a place that a gang takes now leaves enough for the places that are kept}
    static boolean leavesRoom(ClusterState state, long jobId, List<Allocation> workers) {
        if (state.scheduling().claims().isEmpty()) {
            return true;
        }
        Map<Integer, List<Allocation>> byNode = new LinkedHashMap<>();
        for (Allocation worker : workers) {
            byNode.computeIfAbsent(worker.nodeId(), _ -> new ArrayList<>()).add(worker);
        }
        for (var node : byNode.entrySet()) {
            boolean kept = !state.scheduling().claims().on(node.getKey(), jobId).isEmpty();
            if (kept
                    && !coverable(
                            state, node.getKey(), node.getValue(), jobId, Collections.emptySet())) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether a node holds all that is kept there, and this, once only those are left who
    /// were not told to stop}
    ///
    /// @param exceptJobId a job whose own kept place does not count
    /// @param leaving attempts that are told to stop now
    public static boolean coverable(
            ClusterState state,
            int nodeId,
            List<Allocation> wanted,
            long exceptJobId,
            Set<Attempt> leaving) {
        Node node = state.node(nodeId);
        if (node == null) {
            return false;
        }
        var sum = new NodeSum(node.spec());
        wanted.forEach(sum::add);
        if (state.foreign().get(nodeId) instanceof ForeignUse use) {
            sum.add(use.held());
        }
        state.scheduling().claims().on(nodeId, exceptJobId).forEach(sum::add);
        for (Worker worker : node.holders()) {
            if (worker.attempt().live()
                    && (!worker.left() || worker.kept())
                    && !leaving.contains(worker.attempt())) {
                sum.add(worker.allocation());
            }
        }
        return sum.fits();
    }

    /// {@return the events that follow for kept places which can not be taken any more}
    static List<Event> follow(ClusterState state, List<Event> events) {
        if (state.scheduling().claims().isEmpty()
                || events.stream()
                        .noneMatch(event -> mayEnd(event) || PodSizes.isResize(state, event))) {
            return List.of();
        }
        Map<Long, String> limited = PodSizes.claimsOverLimit(state, events);
        var more = new ArrayList<Event>();
        var moved = new BitSet();
        for (Event event : events) {
            if (event instanceof Event.NodeMoved e) {
                moved.set(e.nodeId());
            }
        }
        for (Claims.Claim claim : state.scheduling().claims().all()) {
            String why = limited.getOrDefault(claim.job().jobId(), broken(state, claim));
            if (why == null && claim.workers().stream().anyMatch(one -> moved.get(one.nodeId()))) {
                why = "the topology of its nodes has changed";
            }
            if (why == null && powerChanged(state, claim, events)) {
                why = "what its nodes may draw has changed";
            }
            if (why != null) {
                more.add(new Event.ClaimDropped(claim.job().jobId(), why));
                more.addAll(SpareDecisions.again(state, claim));
            }
        }
        return more;
    }

    /// A place that was kept under another budget might never be free of this one.
    private static boolean powerChanged(
            ClusterState state, Claims.Claim claim, List<Event> events) {
        for (Event event : events) {
            if (event instanceof PowerEvent.PowerBudgetChanged changed) {
                for (Allocation worker : claim.workers()) {
                    Node node = state.node(worker.nodeId());
                    if (node != null && changed.budget().covers(node.spec())) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static boolean mayEnd(Event event) {
        return event instanceof Event.JobHeld
                || event instanceof InputAwaited
                || event instanceof PodEvent.JobReshaped
                || event instanceof PowerEvent.PowerBudgetChanged
                || event instanceof Event.JobFinished
                || event instanceof Event.DependenciesChanged
                || event instanceof Event.QueueChanged
                || event instanceof Event.NodeLost
                || event instanceof Event.NodeReturned
                || event instanceof Event.NodeMoved
                || event instanceof Event.ForeignUseChanged
                || event instanceof Event.NodeDrained
                || event instanceof Event.NodeRemoved
                || event instanceof Event.ReservationChanged
                || event instanceof Event.ReservationEnded
                || event instanceof Event.FaultOpened;
    }

    private static @Nullable String broken(ClusterState state, Claims.Claim claim) {
        Job job = state.jobs().get(claim.job().jobId());
        if (job == null || !job.mayWait()) {
            return "the job does not wait for a place any more";
        }
        if (state.pausedBy(job.spec()).orElse(null) instanceof String queue) {
            return new PendingReason.QueuePaused(queue).message();
        }
        Optional<PendingReason> excluded =
                state.rules()
                        .excludes(Run.claimedStart(job.pending(), state.lastAt()), claim.workers());
        if (excluded.isPresent()) {
            return excluded.get().message();
        }
        for (Allocation worker : claim.workers()) {
            // The node may have come back smaller.
            if (!standing(state, job, worker)
                    || !coverable(state, worker.nodeId(), List.of(), 0, Collections.emptySet())) {
                Node node = state.node(worker.nodeId());
                return "node %s does not take it any more"
                        .formatted(node == null ? worker.nodeId() : node.spec().name());
            }
        }
        return null;
    }

    /// A node that is only suspected may speak again: what is kept there stays kept.
    static boolean standing(ClusterState state, Job job, Allocation worker) {
        Node node = state.node(worker.nodeId());
        return node != null
                && node.state() != NodeState.LOST
                && !node.drained()
                && node.spec().realm() == job.spec().realm()
                && (worker.gpuMask() & node.faultyGpus()) == 0
                && 64 - Long.numberOfLeadingZeros(worker.gpuMask()) <= node.spec().gpus().size()
                && worker.networkMbps() <= node.spec().networkMbps()
                && worker.scratchMib() <= node.spec().scratchMib()
                && node.spec().named().covers(worker.named())
                && sharedAlike(node, worker);
    }

    /// {@return whether its GPUs are still in MIG mode, or still are not}
    private static boolean sharedAlike(Node node, Allocation worker) {
        for (long left = worker.gpuMask(); left != 0; left &= left - 1) {
            boolean mig = node.spec().gpus().get(Long.numberOfTrailingZeros(left)).mig();
            if (mig != (worker.migSlices() != 0)) {
                return false;
            }
        }
        return true;
    }

    private static Decision stale(long jobId, String why) {
        return new Decision(
                List.of(), Optional.of(new Rejection.PlacementStale(jobId, why)), 0, false);
    }
}
