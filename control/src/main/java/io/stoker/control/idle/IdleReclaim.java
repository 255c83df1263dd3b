package io.stoker.control.idle;

import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.PodJob;
import io.stoker.model.plan.Eviction;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.SetAside;
import io.stoker.scheduler.explain.Standing;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.ClaimedPlaces;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.placement.StartSizes;
import io.stoker.scheduler.queue.Promises;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Finds the first waiting job that would start without some idle gangs, and claims its place. The
/// state is left as it was.
final class IdleReclaim {
    private static final int MAX_CANDIDATES = 64;

    /// Among more victims, a search does not test that each one is needed.
    private static final int MAX_SINGLE_TESTS = 64;

    private final ClusterState state;
    private final SchedulerState scheduling;
    private final FreeIndex free;
    private final long now;
    private final RuleView view;
    private final Placer placer;
    private final StartSizes sizes;

    IdleReclaim(ClusterState state, long now) {
        this.state = state;
        this.scheduling = state.scheduling();
        this.free = state.free();
        this.now = now;
        this.view =
                new RuleView(
                        scheduling.rules(state.policy(), now).counting(scheduling.claims()), free);
        this.placer = Placer.of(scheduling, state.policy());
        this.sizes = new StartSizes(placer, view.rules(), state.policy().elastic(), now);
    }

    /// @param idle the longest idle first
    Optional<Plan> plan(List<RunningGang> idle) {
        int mark = free.mark();
        var claimed = new ClaimedPlaces(scheduling);
        scheduling
                .claims()
                .all()
                .forEach(claim -> claimed.keep(claim.workers(), claim.job().spec().topology()));
        Optional<Plan> plan =
                claimed.later(() ->
                        Stream.of(Realm.values())
                                .flatMap(realm -> first(realm, idle).stream())
                                .findFirst());
        free.rollback(mark);
        return plan;
    }

    private Optional<Plan> first(Realm realm, List<RunningGang> idle) {
        List<QueuedJob> heads =
                Standing.heads(scheduling, state.policy(), realm, now)
                        .filter(this::isCandidate)
                        .limit(state.policy().strict() ? 1 : MAX_CANDIDATES)
                        .toList();
        return without(idle, () -> heads.stream().filter(job -> !place(job).isEmpty()).toList())
                .stream()
                .filter(job -> place(job).isEmpty())
                .findFirst()
                .map(job -> claim(job, idle));
    }

    private boolean isCandidate(QueuedJob one) {
        JobSpec spec = one.job().spec();
        return state.pausedBy(spec).isEmpty()
                && !state.pending().isSetAside(one.job())
                && !PodJob.neverPreempts(spec)
                && spec.totalGpuMilli() > 0;
    }

    private Plan claim(QueuedJob job, List<RunningGang> idle) {
        var wanted = new TreeMap<Integer, Long>();
        without(idle, () -> place(job))
                .forEach(one -> wanted.merge(one.nodeId(), one.gpuMask(), (a, b) -> a | b));
        var victims = new ArrayList<>(idle);

        // Parts of falling size, so that a few victims among many cost few tests.
        Predicate<RunningGang> inTheWay =
                gang ->
                        victims.size() > MAX_SINGLE_TESTS
                                && gang.held().stream()
                                        .anyMatch(one ->
                                                (wanted.getOrDefault(one.nodeId(), 0L)
                                                                & one.gpuMask())
                                                        != 0);
        for (int size = Integer.highestOneBit(victims.size()); size > 0; size /= 2) {
            List<RunningGang> open = victims.reversed().stream().filter(inTheWay.negate()).toList();
            for (int from = 0; from < open.size(); from += size) {
                spare(
                        job,
                        victims,
                        new LinkedHashSet<>(open.subList(from, Math.min(open.size(), from + size)))
                                ::contains);
            }
        }
        long jobId = job.job().jobId();
        return new Plan(
                List.of(),
                List.of(new GangPlacement(jobId, without(victims, () -> place(job)))),
                victims.stream()
                        .map(gang ->
                                new Eviction(gang.jobId(), gang.epoch(), Eviction.Why.IDLE, jobId))
                        .toList(),
                List.of());
    }

    private void spare(QueuedJob job, List<RunningGang> victims, Predicate<RunningGang> spared) {
        if (!without(victims.stream().filter(spared.negate()).toList(), () -> place(job))
                .isEmpty()) {
            victims.removeIf(spared);
        }
    }

    private <T> T without(List<RunningGang> gangs, Supplier<T> search) {
        int mark = free.mark();
        gangs.forEach(free::vacate);
        gangs.forEach(gang -> view.rules().release(gang, 1));
        T result = search.get();
        gangs.forEach(gang -> view.rules().release(gang, -1));
        free.rollback(mark);
        return result;
    }

    private List<Allocation> place(QueuedJob job) {
        Shape.Key gang = sizes.leastOf(job.shape().key().at(job.job(), now));
        Run run =
                Run.claim(job.job(), now, scheduling.running().longestGraceMillis())
                        .withPlaces(sizes.smallest(job.job(), job.shape().key()).places());
        if (view.rules().refuses(run).isPresent()) {
            return List.of();
        }
        int mark = free.mark();
        reserved(run).forEach(place -> SetAside.of(free, place, new ArrayList<>()));
        List<Allocation> place =
                view.search(
                        run,
                        () ->
                                placer.look(
                                        run.jobId(),
                                        gang,
                                        free.target(gang.realm(), gang.worker().gpus())));
        free.rollback(mark);
        return place;
    }

    /// {@return the places that backfilling has reserved for earlier starts which this run would
    /// delay}
    private Stream<Allocation> reserved(Run run) {
        List<Promises.Promise> all =
                state.pending().promises().under(state.policy().backfill(), run.spec().realm());
        long ownAt =
                all.stream()
                        .filter(one -> one.jobId() == run.jobId())
                        .mapToLong(Promises.Promise::startAt)
                        .min()
                        .orElse(Long.MAX_VALUE);
        long endAt =
                run.runMillis() == 0 ? Long.MAX_VALUE : now + run.delayMillis() + run.runMillis();
        return all.stream()
                .filter(one -> one.startAt() < Math.min(ownAt, endAt))
                .filter(one ->
                        state.pending().queued(one.jobId()).filter(this::isCandidate).isPresent())
                .flatMap(one -> one.place().stream());
    }
}
