package io.stoker.control.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.event.Event;
import io.stoker.model.event.PodEvent;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.ForeignUse;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Whether a worker on a Kubernetes node may take another size there.
public final class PodSizes {
    private PodSizes() {}

    static Optional<String> refusal(ClusterState state, Worker worker, Allocation to) {
        Allocation from = worker.allocation();
        if (!to.holdsAnything()
                || !to.equals(from.withSize(to.cpuMilli(), to.memoryMib(), to.named()))) {
            return Optional.of("only the CPU, memory and named resources of a worker can change");
        }
        return fits(state.free(), from, minus(to, withheldGrowth(state, from, to)))
                ? Optional.empty()
                : Optional.of("its node has no room for that size");
    }

    /// {@return whether only the charge for GPUs changes, which takes no room}
    public static boolean changesOnlyCharge(Allocation from, Allocation to) {
        long more = to.gpuMilli() - from.gpuMilli();
        return more != 0
                && to.equals(
                        from.withSize(
                                from.cpuMilli(),
                                from.memoryMib(),
                                from.named().plusOtherGpus(more)));
    }

    /// {@return the event that must come before a worker takes this size}
    public static Optional<Event> releaseWithheld(
            ClusterState state, Allocation from, Allocation to) {
        Allocation taken = withheldGrowth(state, from, to);
        return Optional.ofNullable(state.foreign().get(to.nodeId()))
                .filter(_ -> taken.holdsAnything())
                .map(use ->
                        new Event.ForeignUseChanged(
                                to.nodeId(),
                                new ForeignUse(
                                        use.gpus(),
                                        use.cpuMilli(),
                                        use.memoryMib(),
                                        minus(use.held(), taken))));
    }

    /// While a resize waits for room or a limit, its growth is withheld as foreign use, and must
    /// not block itself.
    private static Allocation withheldGrowth(ClusterState state, Allocation from, Allocation to) {
        var none = new Allocation(0, to.nodeId(), 0, 0, 0, 0);
        if (!state.has(ClusterFeature.POD_RESIZE_LIMITS)
                || !(state.foreign().get(to.nodeId()) instanceof ForeignUse use)
                || fits(state.free(), from, to)) {
            return none;
        }
        var named = new TreeMap<>(to.named().counts());
        named.replaceAll((name, count) ->
                NamedResources.isForPodsOnly(name)
                        ? Math.clamp(
                                count - from.named().count(name), 0, use.held().named().count(name))
                        : 0);
        return none.withSize(
                Math.clamp((long) to.cpuMilli() - from.cpuMilli(), 0, use.held().cpuMilli()),
                Math.clamp(to.memoryMib() - from.memoryMib(), 0, use.held().memoryMib()),
                new NamedResources(named));
    }

    private static Allocation minus(Allocation all, Allocation part) {
        return all.withSize(
                all.cpuMilli() - part.cpuMilli(),
                all.memoryMib() - part.memoryMib(),
                all.named().plus(part.named(), -1));
    }

    private static boolean fits(FreeIndex free, Allocation from, Allocation to) {
        int mark = free.mark();
        free.vacate(from);
        boolean fits = free.hasRoom(to);
        free.rollback(mark);
        return fits;
    }

    /// {@return why a worker's queue has no room for the memory that this size adds}
    public static Optional<PendingReason> memoryLimit(
            ClusterState state, Worker worker, Allocation to) {
        long more = to.memoryMib() - worker.allocation().memoryMib();
        return more <= 0 || !state.has(ClusterFeature.POD_RESIZE_LIMITS)
                ? Optional.empty()
                : refusals(state, worker, new WorkerRequest(GpuRequest.NONE, 0, more))
                        .filter(LimitReached.Amount.class::isInstance)
                        .findFirst();
    }

    /// {@return why a worker's queue or user may not hold so much more}
    public static Optional<PendingReason> gpuLimit(
            ClusterState state, Worker worker, long gpuMilli) {
        return refusals(
                        state,
                        worker,
                        WorkerRequest.gpus(0)
                                .withNamed(NamedResources.NONE.plusOtherGpus(gpuMilli)))
                .filter(why ->
                        why instanceof PendingReason.QueueLimit
                                || why instanceof PendingReason.UserLimit
                                || why instanceof PendingReason.QueueQuota)
                .findFirst();
    }

    public static boolean isResize(ClusterState state, Event event) {
        return event instanceof PodEvent.WorkerMoved e
                && e.fromNodeId() == e.to().nodeId()
                && state.has(ClusterFeature.POD_RESIZE_LIMITS)
                && state.jobs().get(e.jobId()) instanceof Job job
                && job.spec().workload().standsForPods();
    }

    /// No limit is checked when a job takes its claimed place, and a resized worker may have used
    /// up what its victims free.
    ///
    /// @return why, by job
    public static Map<Long, String> claimsOverLimit(ClusterState state, List<Event> events) {
        List<String> queues =
                events.stream()
                        .filter(event -> isResize(state, event))
                        .flatMap(event -> state.queueOf(((PodEvent) event).jobId()).stream())
                        .toList();
        var refused = new TreeMap<Long, String>();
        if (queues.isEmpty()) {
            return refused;
        }
        Rules rules = state.rules();
        state.scheduling().running().stopping().forEach(gang -> rules.release(gang, 1));

        for (var claim : state.scheduling().claims().all()) {
            if (queues.contains(claim.job().spec().queue())) {
                Run run =
                        Run.claimedStart(claim.job(), state.lastAt())
                                .withPlaces(claim.workers().size());
                rules.refuses(run)
                        .ifPresentOrElse(
                                why -> refused.put(run.jobId(), why.message()),
                                () -> rules.count(run));
            }
        }
        return refused;
    }

    private static Stream<PendingReason> refusals(
            ClusterState state, Worker worker, WorkerRequest more) {
        JobSpec added =
                worker.job().spec().toBuilder()
                        .roles(List.of())
                        .programs(List.of())
                        .worker(more)
                        .build();
        return state
                .rules()
                .refusals(
                        new Run(Run.Kind.GROWTH, worker.job().id(), added, 1, state.lastAt(), 0, 0))
                .stream();
    }
}
