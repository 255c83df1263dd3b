package io.stoker.scheduler.explain;

import io.stoker.model.GpuRequest;
import io.stoker.model.PendingReason;
import io.stoker.model.PolicySpec;
import io.stoker.model.WorkerRequest;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.RoomTable;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.placement.StartSizes;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.quota.QueueGate;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.reservation.WindowView;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Everything that keeps a job from starting now: each of its obstacles would do so alone, as the
/// cluster stands, whoever else waits. A cycle stops at the first one; this is for people.
///
/// Worked example: a queue may hold 4 GPUs and holds 4, and 1 GPU is free. A job of 2 waits for its
/// queue's limit and for resources, so raising the limit alone would not help.
public final class Obstacles {

    private final SchedulerState state;
    private final FreeIndex free;
    private final PolicySpec policy;
    private final long now;
    private final WindowView view;

    /// @param state is left as it was
    public Obstacles(SchedulerState state, PolicySpec policy, long now) {
        this.state = state;
        this.free = state.free();
        this.policy = policy;
        this.now = now;
        this.view = new WindowView(state.windows(), free);
    }

    /// {@return what keeps the job from starting, limits first; empty when nothing but its turn
    /// does}
    public List<PendingReason> of(PendingJob job) {
        QueueGate gate = new QueueGate(state.running(), state.free(), now, false);
        Placer placer = Placer.of(state, policy);
        StartSizes sizes = new StartSizes(placer, gate, policy.elastic());
        Shape.Key least = sizes.leastOf(Shape.Key.of(job.spec(), job.avoidNodes(), false));
        List<PendingReason> found = new ArrayList<>();
        view.refuses(job, now).ifPresent(found::add);
        found.addAll(gate.allRefusals(job, sizes.gpuMilli(job.spec(), least.workers())));
        int mark = free.mark();
        for (Claims.Claim claim : state.claims().all()) {
            if (claim.job().jobId() != job.jobId()) {
                claim.workers().forEach(worker -> free.occupy(free.freePart(worker)));
            }
        }
        room(placer, job, least).ifPresent(found::add);
        free.rollback(mark);
        return found;
    }

    private Optional<PendingReason> room(Placer placer, PendingJob job, Shape.Key gang) {
        Optional<PendingReason> everywhere = room(placer, job.jobId(), gang);
        if (everywhere.isPresent() || !view.show(job, now)) {
            return everywhere;
        }
        boolean shut = room(placer, job.jobId(), gang).isPresent();
        view.clear();
        return shut ? view.reason(job, now) : Optional.empty();
    }

    private Optional<PendingReason> room(Placer placer, long jobId, Shape.Key gang) {
        Target target = free.target(gang.realm(), gang.worker().gpus());
        int mark = free.mark();
        Placer.Outcome outcome = placer.place(jobId, gang, target);
        free.rollback(mark);
        return outcome.workers().isEmpty()
                ? Optional.of(outcome.reason(gang, target.shortage()))
                : Optional.empty();
    }

    /// {@return whether a running gang holds GPUs that workers of the job could use; for workers
    /// without GPUs, whether it runs where they may}
    public boolean standsInTheWay(RunningGang gang, PendingJob job) {
        if (gang.job().spec().realm() != job.spec().realm()) {
            return false;
        }
        boolean wantsGpus = job.spec().worker().gpus().count() > 0;
        Target target = free.target(job.spec().realm(), job.spec().worker().gpus());
        return !wantsGpus
                || gang.held().stream()
                        .anyMatch(held -> (held.gpuMask() & target.gpusOn(held.nodeId())) != 0);
    }

    /// How the nodes of a job's realm answer one worker of it.
    ///
    /// @param nodes all nodes of the realm
    /// @param fitting those with room for one
    /// @param rejected how many of the others say no for which reason, by the reason's code
    public record Tally(int nodes, int fitting, Map<String, Integer> rejected) {}

    /// {@return what each node says to one worker of the job; costs a step a node}
    public Tally tally(PendingJob job) {
        Map<String, Integer> rejected = new LinkedHashMap<>();
        int[] nodes = free.nodesOf(job.spec().realm());
        long until = job.remainingMillis() == 0 ? Long.MAX_VALUE : now + job.remainingMillis();
        BitSet kept = state.windows().shut(job.spec(), now, until);
        Target target = free.target(job.spec().realm(), job.spec().worker().gpus());
        RoomTable rooms = free.rooms(job.spec().realm(), job.spec().worker());
        int fitting = 0;
        for (int node : nodes) {
            String no = refusal(job.spec().worker(), node, target, rooms, kept.get(node));
            if (no.isEmpty()) {
                fitting++;
            } else {
                rejected.merge(no, 1, Integer::sum);
            }
        }
        return new Tally(nodes.length, fitting, rejected);
    }

    /// {@return the code of the reason, empty when there is room}
    private String refusal(
            WorkerRequest worker, int node, Target target, RoomTable rooms, boolean kept) {
        GpuRequest gpus = worker.gpus();
        if (!free.table().indexed(node)) {
            return "ReqNodeNotAvail";
        }
        if (gpus.count() > 0 && target.gpusOn(node) == 0) {
            return "NoCapacityOfType";
        }
        if (kept) {
            return "Reservation";
        }
        if (rooms.on(node) > 0) {
            return "";
        }
        long whole = free.table().usable(node) & target.gpusOn(node);
        boolean enough = !gpus.fractional() && Long.bitCount(whole) >= gpus.count();
        return enough ? "HostResources" : "Resources";
    }
}
