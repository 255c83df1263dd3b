package io.stoker.scheduler.explain;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.RefusedNodes;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.RoomTable;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.hardware.VirtualGpusNotNamed;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.ClaimedPlaces;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.placement.StartSizes;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.SchedulerState;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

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

    /// @param state is left as it was
    public Obstacles(SchedulerState state, PolicySpec policy, long now) {
        this.state = state;
        this.free = state.free();
        this.policy = policy;
        this.now = now;
    }

    /// {@return what keeps the job from starting, limits first; empty when nothing but its turn
    /// does}
    public List<PendingReason> of(PendingJob job) {
        Rules rules = state.rules(policy, now);
        Placer placer = Placer.of(state, policy);
        StartSizes sizes = new StartSizes(placer, rules, policy.elastic(), now);
        Shape.Key least = sizes.leastOf(Shape.Key.of(job.spec(), job.avoidNodes(), false));
        Run run = sizes.smallest(job, least);
        int mark = free.mark();
        var claimed = new ClaimedPlaces(state);
        for (Claims.Claim claim : state.claims().all()) {
            if (claim.job().jobId() != job.jobId()) {
                claimed.keep(claim.workers(), claim.job().spec().topology());
                rules.count(Run.claimedStart(claim.job(), now), claim.workers());
            }
        }
        Set<PendingReason> found = new LinkedHashSet<>(rules.refusals(run));
        Exclusions excluded = rules.exclusions(run);
        var view = new RuleView(rules, free);
        if (view.search(excluded, () -> room(placer, job.jobId(), least)).isPresent()) {
            Target target = free.target(least.realm(), least.worker().gpus());
            room(placer, job.jobId(), least)
                    .map(why -> view.recount(why, excluded, target, least.workers()))
                    .or(() -> excluded.reason(job.spec(), look(placer, run, least)))
                    .or(excluded::reason)
                    .ifPresent(found::add);
            List<Allocation> ifSound =
                    withoutQuarantines(() -> view.search(excluded, () -> look(placer, run, least)));
            rules.refusesTaken(run, ifSound).ifPresent(found::add);
            rules.excludesGang(run, ifSound).ifPresent(found::add);
            if (view.search(excluded, () -> fitsOnVirtual(placer, run, least))) {
                found.add(new VirtualGpusNotNamed());
            }
        }
        free.rollback(mark);
        return List.copyOf(found);
    }

    private boolean fitsOnVirtual(Placer placer, Run run, Shape.Key gang) {
        GpuRequest gpus = gang.worker().gpus();
        return free.hardware().withholdsVirtual(gang.realm(), gpus)
                && !look(
                                placer,
                                run,
                                gang.withWorker(
                                        gang.worker()
                                                .withGpus(
                                                        gpus.withTypes(List.of(GpuSpec.VIRTUAL)))))
                        .isEmpty();
    }

    private List<Allocation> look(Placer placer, Run run, Shape.Key gang) {
        return placer.look(run.jobId(), gang, free.target(gang.realm(), gang.worker().gpus()));
    }

    private List<Allocation> withoutQuarantines(Supplier<List<Allocation>> search) {
        long[] faulty = free.table().faulty().clone();
        int[] nodes = IntStream.range(0, faulty.length).filter(node -> faulty[node] != 0).toArray();
        IntStream.of(nodes).forEach(node -> free.listing().exclude(node, 0));
        List<Allocation> place = search.get();
        IntStream.of(nodes).forEach(node -> free.listing().exclude(node, faulty[node]));
        return place;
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

    /// {@return the running gangs that hold or close GPUs which workers of the job could use; for
    /// workers without GPUs, those that run where they may}
    public Predicate<RunningGang> inTheWayOf(PendingJob job) {
        JobSpec spec = job.spec();
        boolean wantsGpus = spec.worker().gpus().count() > 0;
        Target target = free.target(spec.realm(), spec.worker().gpus());
        BitSet excluded = excludedNodes(spec, state.rules(policy, now).lasting(spec), _ -> true);
        return gang ->
                gang.job().spec().realm() == spec.realm()
                        && gang.held().stream()
                                .filter(held ->
                                        !excluded.get(held.nodeId())
                                                && !RefusedNodes.of(spec)
                                                        .nodeIds()
                                                        .contains(held.nodeId()))
                                .anyMatch(held ->
                                        !wantsGpus
                                                || closes(gang, held, spec.worker())
                                                        && target.gpusOn(held.nodeId()) != 0
                                                || (held.gpuMask() & target.gpusOn(held.nodeId()))
                                                        != 0);
    }

    /// {@return whether a gang keeps a worker off a node by something other than its GPUs}
    private boolean closes(RunningGang gang, Allocation held, WorkerRequest worker) {
        int node = held.nodeId();
        return gang.job().spec().topology().exclusive().isPresent()
                || free.spec(node)
                        .filter(spec ->
                                held.cpuMilli() > 0
                                                && free.heldCpuMilli(node) + worker.cpuMilli()
                                                        > spec.cpuMilli()
                                        || held.memoryMib() > 0
                                                && free.heldMemoryMib(node) + worker.memoryMib()
                                                        > spec.memoryMib())
                        .isPresent();
    }

    /// {@return the nodes that none of these roles may use}
    private static BitSet excludedNodes(JobSpec job, Exclusions excluded, Predicate<Role> counts) {
        return job.roles().stream()
                .filter(counts)
                .map(role -> excluded.nodesOf(role.name()))
                .reduce((all, next) -> {
                    all.and(next);
                    return all;
                })
                .orElseGet(() -> excluded.nodesOf(""));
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
        BitSet kept =
                excludedNodes(
                        job.spec(),
                        state.rules(policy, now).exclusions(Run.start(job, now)),
                        role -> role.worker().equals(job.spec().worker()));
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
        if ((free.hardware().awaited(node) & target.gpusOn(node) & free.table().freeMask()[node])
                != 0) {
            return "GpuNotReady";
        }
        boolean enough = !gpus.fractional() && target.holdsWorker(node, free.table().usable(node));
        return enough ? "HostResources" : "Resources";
    }
}
