package io.stoker.scheduler;

import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Reasons;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.Run;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Protects one job of a realm from starvation: the first refused job that would start if no other
/// job ran. Under `strict` nothing passes it. Otherwise, once it has waited `reserveAfter`, later
/// jobs stay off the nodes that it could use, and leave it power in their budgets. One instance
/// serves one realm in one cycle.
final class Protection {
    /// How the protection affects later jobs of one demand.
    private enum Effect {
        NONE,
        SOME_NODES,
        ALL_NODES
    }

    private final PlanDraft draft;
    private final Realm realm;
    private final Map<Demand, Effect> effects = new LinkedHashMap<>();
    private final Set<Demand> applied = new LinkedHashSet<>();
    private final Map<Integer, Long> keptGpus = new TreeMap<>();
    private BitSet keptNodes = new BitSet(0);
    private BitSet poweredNodes = keptNodes;
    private BitSet sharingPower = keptNodes;
    private Optional<QueuedJob> head = Optional.empty();
    private boolean decided;

    Protection(PlanDraft draft, Realm realm) {
        this.draft = draft;
        this.realm = realm;
    }

    /// {@return whether it is known who is protected, if anybody}
    boolean isDecided() {
        return decided;
    }

    Optional<QueuedJob> head() {
        return head;
    }

    /// A job that the rules let start has found no room. Jobs come in the order of the queue.
    void refused(QueuedJob job) {
        PolicySpec policy = draft.policy;
        boolean protects = policy.strict() || policy.reserveAfterMillis() > 0;
        if (decided || protects && !qualifies(job)) {
            return;
        }
        decided = true;
        if (policy.strict()
                || protects && draft.now - job.job().queuedAt() >= policy.reserveAfterMillis()) {
            protect(job);
        }
    }

    /// Strict order also waits for nodes to return, but not for a reservation or maintenance to
    /// end.
    private boolean qualifies(QueuedJob job) {
        return draft.policy.strict()
                        && draft.rules.exclusions(Run.start(job.job(), draft.now)).isEmpty()
                || !draft.idleNodes(job).isEmpty();
    }

    private void protect(QueuedJob job) {
        head = Optional.of(job);
        BitSet usable = draft.policy.strict() ? keptNodes : draft.idleNodes(job);
        keptNodes = (BitSet) usable.clone();
        draft.rules
                .exclusions(Run.start(job.job(), draft.now))
                .gpus()
                .forEach((node, mask) -> {
                    if (usable.get(node)) {
                        keptNodes.clear(node);
                        keptGpus.put(node, ~mask);
                    }
                });
        boolean all = keptNodes.cardinality() == draft.free.openNodes(realm);
        if (draft.free.power().active()) {
            poweredNodes = usable;
            sharingPower = draft.free.power().sharing(usable);
        }
        Target target = job.shape().demand().target(draft.free);
        Set<Demand.Key> behind = new LinkedHashSet<>();
        for (Demand demand : draft.queue.demands(realm)) {
            boolean stopped =
                    draft.policy.strict() || all && demand.target(draft.free).meets(target);
            Effect effect = stopped ? Effect.ALL_NODES : effectOn(demand, usable);
            if (effect != Effect.NONE) {
                effects.put(demand, effect);
                behind.add(demand.key());
            }
        }
        draft.blocked.add(new Reasons.Blocked(realm, job.job().jobId(), job.shape().key(), behind));
    }

    private Effect effectOn(Demand demand, BitSet usable) {
        GpuRequest gpus = demand.key().gpus();
        BitSet own = draft.free.idle().nodesFor(realm, new WorkerRequest(gpus, 0, 0));
        if (!own.intersects(usable)) {
            return own.intersects(sharingPower) ? Effect.SOME_NODES : Effect.NONE;
        }
        own.andNot(keptNodes);
        Target target = demand.target(draft.free);
        boolean full =
                target.wholeGpus()
                        && !takesHeld()
                        && own.stream()
                                .allMatch(node ->
                                        Long.bitCount(draft.free.table().usable(node))
                                                < gpus.count());
        return own.isEmpty() || full ? Effect.ALL_NODES : Effect.SOME_NODES;
    }

    /// {@return whether nodes are kept from jobs of this demand}
    boolean affects(Demand demand) {
        return head.isPresent() && effects.containsKey(demand);
    }

    /// {@return whether a job with these exclusions could use something that is kept}
    boolean affects(Exclusions excluded) {
        BitSet left = (BitSet) keptNodes.clone();
        keptGpus.keySet().forEach(left::set);
        left.andNot(excluded.nodesOf(""));
        return !left.isEmpty();
    }

    /// {@return whether no job of this demand can start} Where one might, the kept nodes are hidden
    /// from its searches.
    boolean stops(Demand demand) {
        if (!affects(demand)) {
            return false;
        }
        if (effects.get(demand) == Effect.ALL_NODES) {
            return true;
        }
        Target target = demand.target(draft.free);

        if (applied.isEmpty() && !sharingPower.isEmpty()) {
            draft.free.power().keep(poweredNodes, milliwatts(head.orElseThrow()));
        }
        if (applied.add(demand)) {
            BitSet hidden = draft.view.kept().nodesOf("");
            if (takesHeld() || !target.wholeGpus()) {
                hidden.or(keptNodes);
            } else {
                // Full nodes need not be hidden, and they are nearly all.
                target.forEachNode(node -> hidden.set(node, keptNodes.get(node)));
            }
            var reason = new PendingReason.Priority(head.orElseThrow().job().jobId());
            var kept = new Exclusions();
            kept.nodes(hidden, reason);
            keptGpus.forEach((node, mask) -> kept.gpus(node, mask, reason));
            draft.view.keep(kept);
        }
        return !takesHeld() && target.fitting() == 0;
    }

    /// {@return the most that the smallest start of a job adds on the nodes that it could use}
    private long milliwatts(QueuedJob job) {
        Shape.Key gang = draft.sizes.leastOf(job.shape().key());
        return gang.roles().isEmpty()
                ? gang.workers() * milliwatts(gang.worker())
                : gang.roles().stream()
                        .mapToLong(role -> role.workers() * milliwatts(role.worker()))
                        .sum();
    }

    private long milliwatts(WorkerRequest worker) {
        FreeIndex idle = draft.free.idle().free();
        return worker.gpus().count()
                * poweredNodes.stream()
                        .mapToLong(node ->
                                idle.milliwattsOf(
                                        node, Long.lowestOneBit(idle.table().usable(node)), worker))
                        .max()
                        .orElse(0);
    }

    /// {@return whether a job may get room that others hold}
    private boolean takesHeld() {
        return draft.preemption.isPresent() || draft.policy.elastic();
    }

    /// Gives the kept nodes and power back, after the last job had its turn.
    void end() {
        if (!applied.isEmpty()) {
            draft.view.keep(Exclusions.NONE);
            if (!sharingPower.isEmpty()) {
                draft.free.power().keep(poweredNodes, 0);
            }
        }
    }
}
