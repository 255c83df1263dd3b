package io.stoker.scheduler.placement;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.NodePool;
import io.stoker.scheduler.capacity.Shortage;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.running.Tenants;
import io.stoker.scheduler.score.Boards;
import io.stoker.scheduler.score.IndexedPlacement;
import io.stoker.scheduler.score.Placement;
import io.stoker.scheduler.score.ScoredPlacement;
import io.stoker.scheduler.state.Policies;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Places one gang, worker by worker and all or nothing.
///
/// All workers of a gang are alike, so taking any node with room for the next one never spoils the
/// count: a gang fits if and only if this finds it a place. GPU types are tried one by one for the
/// whole gang first, and mixed last.
public final class Placer {
    /// Gangs of this many workers or more avoid risky nodes.
    public static final int LARGE_GANG = 8;

    private final FreeIndex free;
    private final Placement placement;
    private final ScoredFill scoredFill;
    private final Function<String, Optional<Placement>> ofQueue;
    private final PowerGate power;

    public Placer(FreeIndex free, Placement placement) {
        this(free, new Boards(free), placement, _ -> Optional.empty());
    }

    /// @param ofQueue the placement of a queue that has one of its own
    private Placer(
            FreeIndex free,
            Boards boards,
            Placement placement,
            Function<String, Optional<Placement>> ofQueue) {
        this.free = free;
        this.ofQueue = ofQueue;
        this.placement = placement;
        this.power = new PowerGate(free);
        this.scoredFill = new ScoredFill(free, boards, power);
    }

    /// {@return a placer that does as the policy says, and as queues with a placement of their own
    /// say for their jobs}
    ///
    /// @throws IllegalArgumentException when the policy names a placement that does not exist
    public static Placer of(SchedulerState state, PolicySpec policy) {
        Tenants tenants = state.running().tenants();
        return new Placer(
                state.free(),
                state.boards(),
                Policies.placement(policy.place())
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "policy.place: expected one of %s, found %s"
                                                .formatted(
                                                        Policies.placementNames(),
                                                        policy.place()))),
                queue -> Policies.placement(tenants.placeOf(queue)));
    }

    /// {@return the queue's placement, if it looks at nothing but what is free}
    public Optional<IndexedPlacement> indexed(String queue) {
        return ofQueue.apply(queue).orElse(placement) instanceof IndexedPlacement indexed
                ? Optional.of(indexed)
                : Optional.empty();
    }

    /// What came of trying.
    ///
    /// @param fitted how many workers found a place
    /// @param workers their allocations, empty unless all did
    /// @param why what is in the way, where that is more than too little room
    public record Outcome(int fitted, List<Allocation> workers, Optional<PendingReason> why) {
        public Outcome(int fitted, List<Allocation> workers) {
            this(fitted, workers, Optional.empty());
        }

        /// {@return why a gang of this kind does not start}
        public PendingReason reason(Shape.Key gang, Shortage shortage) {
            boolean enough = shortage.fitting() >= gang.workers() || !gang.roles().isEmpty();
            if (why.isPresent() && shortage.anyOpen() && enough) {
                return why.get();
            }
            if (gang.onePerNode() && enough && fitted > 0) {
                return new TooFewNodes(gang.workers(), fitted);
            }
            return shortage.reason(gang.workers(), gang.worker(), fitted);
        }
    }

    /// Tries to place a gang. What it takes stays taken when all workers fit, and only then.
    ///
    /// @param jobId for placements that draw: a job's draws are its own
    public Outcome place(long jobId, Shape.Key gang, Target target) {
        return gang.workers() > 1 && DifferentCards.concerns(gang)
                ? new DifferentCards(this, jobId, gang)
                        .place(() -> placeByHardware(jobId, gang, target))
                : placeByHardware(jobId, gang, target);
    }

    private Outcome placeByHardware(long jobId, Shape.Key gang, Target target) {
        return free.hardware().isUniform()
                ? placeByPolicy(jobId, gang, target)
                : new OutsidersLast(
                                free,
                                () -> new HardwarePlacer(free, this, jobId, gang, target).place())
                        .place();
    }

    Outcome placeByPolicy(long jobId, Shape.Key gang, Target target) {
        power.begin();
        Outcome outcome = placeWithin(jobId, gang, target);
        Optional<PendingReason> budget = power.end();
        return outcome.workers().isEmpty() && budget.isPresent()
                ? new Outcome(outcome.fitted(), List.of(), budget)
                : outcome;
    }

    /// {@return where [#place] would put a gang, nowhere when it does not fit; takes nothing}
    public List<Allocation> look(long jobId, Shape.Key gang, Target target) {
        // One worker that may stand anywhere is in nobody's way, so its place need not be tried
        // out.
        boolean plain =
                gang.workers() == 1
                        && !gang.together()
                        && gang.avoidNodes().isEmpty()
                        && !free.power().active()
                        && target.tiers().size() == 1
                        && free.hardware().isUniform();
        if (plain
                && ofQueue.apply(gang.queue()).orElse(placement)
                        instanceof IndexedPlacement indexed) {
            Optional<Allocation> found = best(indexed, target.tiers().getFirst(), gang.worker(), 0);
            return found.isPresent() ? List.of(found.get()) : List.of();
        }
        int mark = free.mark();
        List<Allocation> workers = place(jobId, gang, target).workers();
        free.rollback(mark);
        return workers;
    }

    private Outcome placeWithin(long jobId, Shape.Key gang, Target target) {
        scoredFill.begin(jobId);
        int wanted = gang.workers();
        if (wanted > 1 && gang.roles().isEmpty() && target.fitting() < wanted) {
            return new Outcome((int) target.fitting(), List.of());
        }
        if (gang.needsDomains()) {
            return placeTogether(gang);
        }
        boolean alone = wanted > 1 && target.tiers().size() > 1 && gang.worker().gpus().count() > 0;
        if (alone) {
            for (List<NodePool> tier : target.tiers()) {
                if (target.fitting(tier) >= wanted) {
                    Outcome outcome = placeAvoiding(gang, List.of(tier));
                    if (outcome.fitted() == wanted) {
                        return outcome;
                    }
                }
            }
        }
        Outcome outcome = placeAvoiding(gang, target.tiers());
        if (outcome.fitted() == wanted || outcome.fitted() == 0 || !power.hasBlocked()) {
            return outcome;
        }
        // The first workers may have used up a budget that holds the whole gang on other GPUs.
        List<List<NodePool>> byPower = target.tiersByPower(gang.worker().powerWatts());
        return byPower.size() > 1 ? placeAvoiding(gang, byPower) : outcome;
    }

    /// Takes places for as many workers of a gang as fit, up to `most`, wherever they stand.
    public List<Allocation> placeSome(long jobId, Shape.Key gang, Target target, int most) {
        return new OutsidersLast(free, () -> new Outcome(0, fillSome(jobId, gang, target, most)))
                .place()
                .workers();
    }

    private List<Allocation> fillSome(long jobId, Shape.Key gang, Target target, int most) {
        Shape.Key some = gang.alone(most);
        List<Allocation> workers = new ArrayList<>(Math.min(most, 1_024));
        scoredFill.begin(jobId);
        power.begin();
        hide(some, true);
        fill(some, target.tiers(), workers);
        hide(some, false);
        if (workers.size() < most && avoids(some)) {
            fill(some, target.tiers(), workers);
        }
        power.end();
        return workers;
    }

    /// Tries to place a gang in the domain of one level that another worker stands in.
    public Outcome placeBeside(Allocation other, Level level, Shape.Key gang) {
        hide(gang.avoidNodes(), true);
        Outcome outcome =
                withinPower(() -> new TogetherPlacer(free).placeBeside(other, level, gang));
        hide(gang.avoidNodes(), false);
        return outcome;
    }

    public FreeIndex free() {
        return free;
    }

    /// Takes back what a search took if it breaks a power budget.
    Outcome withinPower(Supplier<Outcome> search) {
        int mark = free.mark();
        Outcome outcome = search.get();
        power.begin();
        boolean breaks = power.breaks(outcome.workers());
        Optional<PendingReason> budget = power.end();
        if (breaks) {
            free.rollback(mark);
            return new Outcome(0, List.of(), budget);
        }
        free.commit(mark);
        return outcome;
    }

    private Outcome placeTogether(Shape.Key gang) {
        while (true) {
            int mark = free.mark();
            Outcome outcome = placeNear(gang);
            if (!power.breaks(outcome.workers())) {
                free.commit(mark);
                return outcome;
            }
            free.rollback(mark);
        }
    }

    private Outcome placeNear(Shape.Key gang) {
        hide(gang, true);
        Outcome outcome = ofOneType(gang);
        hide(gang, false);
        boolean again = outcome.workers().isEmpty() && avoids(gang);
        return again ? ofOneType(gang) : outcome;
    }

    private Outcome ofOneType(Shape.Key gang) {
        GpuRequest gpus = gang.worker().gpus();
        if (gang.workers() > 1 && gang.roles().isEmpty() && gpus.types().size() > 1) {
            for (String type : gpus.types()) {
                WorkerRequest one = gang.worker().withGpus(gpus.withTypes(List.of(type)));
                Outcome outcome = new TogetherPlacer(free).place(gang.withWorker(one));
                if (!outcome.workers().isEmpty()) {
                    return outcome;
                }
            }
        }
        return new TogetherPlacer(free).place(gang);
    }

    private Outcome placeAvoiding(Shape.Key gang, List<List<NodePool>> tiers) {
        List<Allocation> workers = new ArrayList<>(Math.min(gang.workers(), 1_024));
        int mark = free.mark();
        hide(gang, true);
        fill(gang, tiers, workers);
        hide(gang, false);
        if (workers.size() < gang.workers() && avoids(gang)) {
            fill(gang, tiers, workers);
        }
        if (gang.onePerNode()) {
            hide(workers.stream().map(Allocation::nodeId).toList(), false);
        }
        if (workers.size() < gang.workers()) {
            free.rollback(mark);
            power.again();
            return new Outcome(workers.size(), List.of());
        }
        free.commit(mark);
        return new Outcome(workers.size(), workers);
    }

    private boolean avoids(Shape.Key gang) {
        return !gang.avoidNodes().isEmpty() || !risky(gang).isEmpty();
    }

    /// A preferred domain outranks risk: a gang that is spread out is slower for its whole run.
    private List<Integer> risky(Shape.Key gang) {
        boolean large = gang.workers() >= LARGE_GANG || gang.topology().spares() > 0;
        return large && gang.topology().preferred().isEmpty() ? free.risky() : List.of();
    }

    private void hide(Shape.Key gang, boolean hidden) {
        hide(gang.avoidNodes(), hidden);
        hide(risky(gang), hidden);
    }

    private void hide(List<Integer> nodes, boolean hidden) {
        for (int node : nodes) {
            free.listing().hide(node, hidden || power.leavesOut(node));
        }
    }

    /// The nodes that a gang with `onePerNode` takes stay hidden until the caller shows them.
    private void fill(Shape.Key gang, List<List<NodePool>> tiers, List<Allocation> workers) {
        if (!gang.onePerNode()) {
            fillByPolicy(gang, tiers, workers);
            return;
        }
        for (int size = workers.size() + 1; size <= gang.workers(); size++) {
            fillByPolicy(gang.withWorkers(size), tiers, workers);
            if (workers.size() < size) {
                return;
            }
            free.listing().hide(workers.getLast().nodeId(), true);
        }
    }

    private void fillByPolicy(
            Shape.Key gang, List<List<NodePool>> tiers, List<Allocation> workers) {
        switch (ofQueue.apply(gang.queue()).orElse(placement)) {
            case IndexedPlacement indexed -> fill(indexed, gang, tiers, workers);
            case ScoredPlacement scored -> scoredFill.fill(scored, gang, tiers, workers);
        }
    }

    private void fill(
            IndexedPlacement indexed,
            Shape.Key gang,
            List<List<NodePool>> tiers,
            List<Allocation> workers) {
        WorkerRequest request = gang.worker();
        for (List<NodePool> tier : tiers) {
            while (workers.size() < gang.workers()) {
                Optional<Allocation> found = best(indexed, tier, request, workers.size());
                if (found.isEmpty()) {
                    break;
                }
                free.occupy(found.get());
                workers.add(found.get());
            }
        }
    }

    private Optional<Allocation> best(
            IndexedPlacement indexed, List<NodePool> tier, WorkerRequest request, int rank) {
        while (true) {
            long best = NodePool.NOTHING;
            int bestPool = -1;
            for (int i = 0; i < tier.size(); i++) {
                long found = power.find(tier.get(i), indexed.fit(), request);
                if (found < best) {
                    best = found;
                    bestPool = i;
                }
            }
            if (bestPool < 0) {
                return Optional.empty();
            }
            int node = (int) best;
            GpuRequest gpus = request.gpus();
            long mask =
                    gpus.count() == 0 ? 0 : tier.get(bestPool).gpusFor(indexed.fit(), gpus, node);
            Allocation place = free.asTaken(rank, node, mask, request);
            if (!power.blocks(tier.get(bestPool), place, request)) {
                return Optional.of(place);
            }
        }
    }
}
