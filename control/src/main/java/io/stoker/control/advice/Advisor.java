package io.stoker.control.advice;

import io.stoker.control.decide.ArrayDecisions;
import io.stoker.control.decide.Decider;
import io.stoker.control.state.ArrayEvolver;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Forks;
import io.stoker.control.state.Job;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Rejection;
import io.stoker.model.image.StateImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.scheduler.CyclePlan;
import io.stoker.scheduler.Planner;
import io.stoker.scheduler.explain.Obstacles;
import io.stoker.scheduler.explain.PreemptionForbidden;
import io.stoker.scheduler.explain.Standing;
import io.stoker.scheduler.job.CutOff;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.Progress;
import io.stoker.scheduler.queue.Promises;
import io.stoker.scheduler.reservation.Claims;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tries jobs on a fork of the state: the shipped planner plans the whole queue with the job as it
/// is and with one thing changed at a time. What it says would help has been seen to help.
///
/// Costs one copy of the state and one planning cycle a change; the state itself is never touched.
public final class Advisor {

    private static final int MOST_PLACEMENTS = 100_000;

    private final ClusterState fork;
    private final long now;

    private Advisor(ClusterState fork, long now) {
        this.fork = fork;
        this.now = now;
    }

    /// {@return an advisor over a copy of the state}
    ///
    /// @param now the time to plan at, epoch ms
    public static Advisor over(StateImage image, long now) {
        return new Advisor(StateRestorer.restore(image), now);
    }

    /// {@return what keeps a job waiting and what would help; empty when it does not wait}. Of an
    /// array, its next task
    public Optional<Advice> waiting(long jobId) {
        Job found = ArrayDecisions.find(fork, jobId);
        Job job =
                found != null && found.tasks() != null
                        ? ArrayEvolver.waitingTask(fork, found.tasks().first(0))
                        : found;
        if (job == null || job.state() != JobState.PENDING) {
            return Optional.empty();
        }
        return Optional.of(
                job.claimed() || job.draining() > 0
                        ? onItsWay(job)
                        : advise(job.pending(), Gate.of(fork, job)));
    }

    /// For a job that others leave a place for, or whose own last workers are still there: nothing
    /// but time helps.
    private Advice onItsWay(Job job) {
        Obstacles obstacles = new Obstacles(fork.scheduling(), fork.policy(), now);
        List<Allocation> place =
                fork.scheduling()
                        .claims()
                        .of(job.id())
                        .map(Claims.Claim::workers)
                        .orElse(List.of());
        int nodes = (int) place.stream().mapToInt(Allocation::nodeId).distinct().count();
        PendingReason reason =
                job.claimed()
                        ? new PendingReason.PreemptionInProgress(place.size(), nodes)
                        : new PendingReason.StillStopping(job.draining());
        return new Advice(
                List.of(),
                List.of(reason),
                new Blockers(fork, now).of(job.pending(), reason, obstacles),
                List.of(),
                obstacles.tally(job.pending()));
    }

    /// {@return where a waiting job stands, and what its priority is made of}
    public Optional<Standing> standing(long jobId) {
        return Standing.of(fork.scheduling(), fork.policy(), jobId, now);
    }

    /// {@return the ids of the waiting jobs in the order of their [#standing], realm after realm}
    public List<Long> line() {
        return Stream.of(Realm.values())
                .flatMap(realm ->
                        Standing.line(fork.scheduling(), fork.policy(), realm, now).stream())
                .map(PendingJob::jobId)
                .toList();
    }

    /// {@return what would happen to a job that is not submitted yet}
    public Advice estimate(JobSpec spec) {
        PendingJob job =
                new PendingJob(
                        fork.nextJobId(), spec, spec.priority(), now, List.of(), Progress.NONE);
        return advise(job, Gate.of(fork, now, spec));
    }

    /// {@return why a job that is not submitted yet would be refused at once}
    public Optional<Rejection> refuses(JobSpec spec) {
        return Decider.decide(
                        fork,
                        new io.stoker.model.command.Command.SubmitJob(
                                now, spec.withHeld(false), Optional.empty()))
                .rejection();
    }

    private Advice advise(PendingJob job, List<Gate> gates) {
        Obstacles obstacles = new Obstacles(fork.scheduling(), fork.policy(), now);
        Obstacles.Tally nodes = obstacles.tally(job);
        Map<CutOff, Long> before = cutOffs();
        Trial asIs = attempt(job);
        List<CutOff> reached = cutOffsSince(before, job);
        if (asIs.starts() && gates.isEmpty()) {
            return new Advice(asIs.place(), List.of(), List.of(), List.of(), nodes);
        }
        List<PendingReason> reasons = new ArrayList<>();
        gates.forEach(gate -> reasons.add(gate.reason()));
        List<PendingReason> own = obstacles.of(job);
        asIs.reason().map(reason -> Advice.recounted(reason, own)).ifPresent(reasons::add);
        own.stream()
                .filter(more -> reasons.stream().noneMatch(one -> one.code().equals(more.code())))
                .toList()
                .forEach(reasons::add);
        if (!asIs.starts()) {
            PreemptionForbidden.of(fork.scheduling(), fork.policy(), job, obstacles.inTheWayOf(job))
                    .ifPresent(reasons::add);
        }
        if (!asIs.starts() && !reached.isEmpty()) {
            reasons.add(new CutOff.Reached(reached));
        }
        List<Advice.Blocker> blockers =
                reasons.isEmpty()
                        ? List.of()
                        : new Blockers(fork, now).of(job, reasons.getFirst(), obstacles);
        return new Advice(List.of(), reasons, blockers, help(job, gates, asIs), nodes);
    }

    private Map<CutOff, Long> cutOffs() {
        return fork.scheduling().free().listing().cutOffs().totals();
    }

    private List<CutOff> cutOffsSince(Map<CutOff, Long> before, PendingJob job) {
        Promises promises = fork.scheduling().pending().promises();
        boolean reserved =
                promises.of(job.jobId()).isPresent()
                        || promises.ofEasy(job.spec().realm()).stream()
                                .anyMatch(one -> one.jobId() == job.jobId());
        return cutOffs().entrySet().stream()
                .filter(each -> each.getValue() > before.getOrDefault(each.getKey(), 0L))
                .map(Map.Entry::getKey)
                .filter(each -> each.mayDelay(reserved))
                .toList();
    }

    private List<Advice.Help> help(PendingJob job, List<Gate> gates, Trial asIs) {
        String open = gates.stream().map(Gate::change).collect(Collectors.joining(", "));
        if (asIs.starts()) {
            return List.of(new Advice.Help(open, asIs.evictions()));
        }
        String before = open.isEmpty() ? "" : open + ", ";
        List<Advice.Help> help = new ArrayList<>();
        Set<String> kinds = new TreeSet<>();
        for (Variants.Change change : Variants.of(job.spec(), fork)) {
            if (!kinds.contains(change.kind())) {
                Trial trial = attempt(with(job, change.spec()));
                if (trial.starts()) {
                    kinds.add(change.kind());
                    help.add(new Advice.Help(before + change.words(), trial.evictions()));
                }
            }
        }
        asIs.reason()
                .flatMap(reason -> Relief.of(fork, reason))
                .ifPresent(relief -> {
                    relief.make().run();
                    Trial trial = attempt(job);
                    relief.undo().run();
                    if (trial.starts()) {
                        help.add(
                                new Advice.Help(
                                        before + relief.change(),
                                        Advice.Who.OPERATOR,
                                        trial.evictions()));
                    }
                });
        return help;
    }

    private static PendingJob with(PendingJob job, JobSpec spec) {
        return new PendingJob(
                job.jobId(),
                spec,
                spec.priority(),
                job.queuedAt(),
                job.avoidNodes(),
                job.progress());
    }

    /// What one cycle did with one job.
    private record Trial(List<Allocation> place, int evictions, Optional<PendingReason> reason) {
        boolean starts() {
            return !place.isEmpty();
        }
    }

    private Trial attempt(PendingJob job) {
        CyclePlan cycle =
                Forks.withWaiting(
                        fork,
                        job,
                        () ->
                                Planner.plan(
                                        fork.scheduling(),
                                        fork.policy(),
                                        fork::queuePaused,
                                        now,
                                        MOST_PLACEMENTS));
        Plan plan = cycle.plan();
        List<Allocation> place = new ArrayList<>(placeOf(plan.placements(), job.jobId()));
        place.addAll(placeOf(plan.claims(), job.jobId()));
        int evictions =
                (int)
                        plan.evictions().stream()
                                .filter(eviction -> eviction.forJobId() == job.jobId())
                                .count();
        return new Trial(
                place,
                evictions,
                place.isEmpty()
                        ? cycle.report().reasonFor(job.jobId(), job.spec(), job.avoidNodes())
                        : Optional.empty());
    }

    private static List<Allocation> placeOf(List<GangPlacement> gangs, long jobId) {
        for (GangPlacement gang : gangs) {
            if (gang.jobId() == jobId) {
                return gang.workers();
            }
        }
        return List.of();
    }
}
