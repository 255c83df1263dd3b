package io.stoker.scheduler;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.Eviction;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.model.plan.Resize;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.Fingerprint;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.defrag.Defragmentation;
import io.stoker.scheduler.elastic.ElasticShrink;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.line.ShapeCursors;
import io.stoker.scheduler.placement.ClaimedPlaces;
import io.stoker.scheduler.placement.IdleFit;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.placement.StartSizes;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Reasons;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.Policies;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The plan under construction, and the cluster as it would be with that plan. The passes of a
/// [Cycle] add to it. Each decision occupies its place and is counted by the rules at once.
final class PlanDraft {
    final SchedulerState state;
    final PendingQueue queue;
    final FreeIndex free;
    final PolicySpec policy;
    final long now;
    final Rules rules;
    final RuleView view;
    final CycleBudget budget;
    final ShapeCursors cursors = new ShapeCursors();

    final Placer placer;
    final StartSizes sizes;
    final PreferredNodes preferred;
    final ClaimedPlaces claimed;
    final ElasticShrink shrink;
    final Optional<Preemption> preemption;
    final Optional<Defragmentation> defragmentation;

    final List<GangPlacement> placements = new ArrayList<>();
    final List<Resize> grown = new ArrayList<>();

    /// Without those of `preemption` and `defragmentation`, which keep their own.
    final List<GangPlacement> claims = new ArrayList<>();

    /// Guests that leave the nodes of an owner.
    final List<Eviction> evictions = new ArrayList<>();

    /// Jobs that started or got a claim outside their turn.
    final Set<Long> settled = new LinkedHashSet<>();

    final Map<Shape.Key, PendingReason> barred = new LinkedHashMap<>();
    final List<CycleReport.Refusal> refusals = new ArrayList<>();
    final List<Reasons.Blocked> blocked = new ArrayList<>();

    private final int maxPlacements;
    private int considered;

    PlanDraft(SchedulerState state, PolicySpec policy, long now, CycleLimits limits) {
        this.state = state;
        this.queue = state.pending();
        this.free = state.free();
        this.policy = policy;
        this.now = now;
        this.maxPlacements = limits.placements();
        this.rules = state.rules(policy, now);
        this.view = new RuleView(rules, free);
        this.claimed = new ClaimedPlaces(state);
        this.placer = Placer.of(state, policy);
        this.preemption =
                state.mayPreempt(policy)
                        ? Optional.of(new Preemption(state, policy, placer, view, claimed, now))
                        : Optional.empty();
        this.budget = new CycleBudget(limits, state, rules, preemption);
        this.sizes = new StartSizes(placer, rules, policy.elastic(), now);
        this.shrink =
                new ElasticShrink(free, state.running().elastic(), placer, sizes, claimed, now);
        this.preferred = new PreferredNodes(state, rules, view);
        this.defragmentation =
                Policies.defragments(policy)
                        ? Optional.of(
                                new Defragmentation(state, policy, placer, view, claimed, now))
                        : Optional.empty();
    }

    /// {@return whether running gangs may grow}
    boolean mayGrow(Realm realm) {
        return policy.elastic() || !state.running().elastic().asked(realm).isEmpty();
    }

    /// {@return whether gangs may move: only in a plan that stops and shrinks none}
    boolean mayMove() {
        return preemption.filter(by -> !by.evictions().isEmpty()).isEmpty()
                && shrink.shrunk().isEmpty()
                && evictions.isEmpty()
                && !isFull()
                && !budget.isCutShort();
    }

    /// {@return whether the plan takes no further job}
    boolean isFull() {
        return placements.size() >= maxPlacements || budget.endsEarly();
    }

    /// Adds the start of a job, whose place is taken already, to the plan.
    void start(PendingJob job, List<Allocation> workers) {
        free.settle(job.spec().topology(), workers);
        placements.add(new GangPlacement(job.jobId(), workers));
        rules.count(Run.start(job, now), workers);
    }

    /// {@return whether this cycle may still plan anything for a waiting job}
    boolean isCandidate(PendingJob job) {
        return (settled.isEmpty() || !settled.contains(job.jobId()))
                && !queue.isSetAside(job)
                && !queue.paused(job.spec().queue());
    }

    /// {@return the nodes on which a job could start now if no other ran; empty when it could not}
    BitSet idleNodes(QueuedJob job) {
        Shape.Key gang = sizes.leastOf(job.shape().key().at(job.job(), now));
        return IdleFit.nodes(
                free.idle(), rules, job.shape(), gang, rules.exclusions(Run.start(job.job(), now)));
    }

    /// Takes a place that was chosen earlier, if the commit would accept it.
    boolean takes(Run run, List<Allocation> workers) {
        boolean allowed =
                rules.refusesPlace(run, workers).isEmpty()
                        && free.permits(run.spec().topology(), workers);
        if (allowed) {
            workers.forEach(free::occupy);
        }
        return allowed;
    }

    /// Counts a job that is looked at.
    void look() {
        considered++;
    }

    int considered() {
        return considered;
    }

    /// {@return all decisions so far}
    Plan toPlan() {
        List<GangPlacement> allClaims = new ArrayList<>(claims);
        defragmentation.ifPresent(by -> allClaims.addAll(by.claims()));
        preemption.ifPresent(by -> allClaims.addAll(by.claims()));
        List<Eviction> allEvictions = new ArrayList<>(evictions);
        preemption.ifPresent(by -> allEvictions.addAll(by.evictions()));
        defragmentation.ifPresent(by -> allEvictions.addAll(by.evictions()));
        List<Resize> resizes = new ArrayList<>(shrink.resizes());
        resizes.addAll(grown);
        return new Plan(placements, allClaims, allEvictions, resizes);
    }

    /// {@return the sum of the fingerprints of what the plan allocates}
    long placedSum() {
        long sum = 0;
        for (GangPlacement gang : placements) {
            sum += sumOf(gang.workers());
        }
        for (Resize gang : grown) {
            sum += sumOf(gang.joining());
        }
        return sum;
    }

    private static long sumOf(List<Allocation> workers) {
        long sum = 0;
        for (Allocation worker : workers) {
            sum += Fingerprint.of(worker);
        }
        return sum;
    }
}
