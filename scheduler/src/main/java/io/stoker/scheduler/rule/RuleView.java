package io.stoker.scheduler.rule;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.SetAside;
import io.stoker.scheduler.capacity.Target;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Applies [Exclusions] to the free index while a search runs, so that the search needs no rule of
/// its own. Whole nodes are a mask that the search reads; single GPUs and held places cost a step
/// each.
public final class RuleView {
    private final Rules rules;
    private final FreeIndex free;
    private Exclusions kept = Exclusions.NONE;

    public RuleView(Rules rules, FreeIndex free) {
        this.rules = rules;
        this.free = free;
    }

    public Rules rules() {
        return rules;
    }

    /// {@return whether all jobs see the same places at all times}
    public boolean isPlain() {
        return rules.isPlain() && kept.isEmpty();
    }

    /// {@return what is kept from all jobs}
    public Exclusions kept() {
        return kept;
    }

    /// Keeps nodes and GPUs from all further searches, in place of those that were kept.
    public void keep(Exclusions places) {
        BitSet differs = (BitSet) kept.nodes.clone();
        differs.xor(places.nodes);
        differs.stream().forEach(node -> free.listing().shut(node, places.nodes.get(node)));
        kept = places;
    }

    /// {@return the result of a search that sees only what the run may use} What it takes stays
    /// taken. Calls do not nest.
    public <T> T search(Run run, Supplier<T> search) {
        return search(rules.exclusions(run), search);
    }

    public <T> T search(Exclusions excluded, Supplier<T> search) {
        if (excluded.isEmpty() && kept.gpus.isEmpty()) {
            return search.get();
        }
        var held = new ArrayList<Allocation>();
        excluded.held.forEach(place -> SetAside.of(free, place, held));
        rules.countSteps(excluded.steps() + kept.gpus.size());
        var faulty = new TreeMap<Integer, Long>();
        shutGpus(excluded, faulty);
        shutGpus(kept, faulty);
        free.listing().shutForRoles(excluded.byRole);
        try {
            return free.listing().without(excluded.nodes, search);
        } finally {
            free.listing().shutForRoles(new TreeMap<>());
            faulty.forEach(free.listing()::exclude);

            held.forEach(free::vacate);
        }
    }

    /// {@return the reason, with only those free GPUs in its count that are not excluded}
    public PendingReason recount(
            PendingReason reason, Exclusions excluded, Target target, int workers) {
        return !excluded.isEmpty() && reason.countsFreeGpus()
                ? search(excluded, () -> target.tooFewGpus(workers))
                : reason;
    }

    /// @param faulty gets the GPUs of each changed node that are really faulty
    private void shutGpus(Exclusions excluded, TreeMap<Integer, Long> faulty) {
        excluded.gpus.forEach((node, mask) -> {
            if (free.gpusOf(node) != 0) {
                long before = free.table().faulty()[node];
                faulty.putIfAbsent(node, before);
                free.listing().exclude(node, before | mask);
            }
        });
    }
}
