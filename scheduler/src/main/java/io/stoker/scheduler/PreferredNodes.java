package io.stoker.scheduler;

import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;

/// Repeats a job's search for a place on wider and wider sets of nodes. One instance serves one
/// cycle.
final class PreferredNodes {
    private final FreeIndex free;
    private final Rules rules;
    private final RuleView view;
    private final NodeOwners owners;

    PreferredNodes(SchedulerState state, Rules rules, RuleView view) {
        this.free = state.free();
        this.rules = rules;
        this.view = view;
        this.owners = state.owners();
    }

    /// Tries a job's own nodes first, then the common ones, and other queues' nodes last. Among
    /// each of these, it tries the nodes of the job's inputs first. What the search takes stays
    /// taken.
    Placer.Outcome place(
            Run run, List<Integer> inputs, Exclusions excluded, Supplier<Placer.Outcome> search) {
        if (!owners.isEmpty() || !inputs.isEmpty()) {
            for (BitSet hidden : narrowerSearches(run.spec().queue(), inputs)) {
                Placer.Outcome outcome = view.search(rules.exclusionsAnd(run, hidden), search);
                if (!outcome.workers().isEmpty()) {
                    return outcome;
                }
            }
        }
        return view.search(excluded, search);
    }

    /// {@return for each search in order, the nodes that it leaves out}
    private List<BitSet> narrowerSearches(String queue, List<Integer> inputs) {
        List<BitSet> byOwner = new ArrayList<>();
        if (!owners.isEmpty() && !owners.nodesOf(queue).isEmpty()) {
            byOwner.add(allBut(owners.nodesOf(queue)));
        }
        if (!owners.isEmpty() && !owners.foreignTo(queue).isEmpty()) {
            byOwner.add(owners.foreignTo(queue));
        }
        List<BitSet> searches = new ArrayList<>();
        for (BitSet hidden : byOwner) {
            addInputSearches(inputs, hidden, searches);
            searches.add(hidden);
        }
        addInputSearches(inputs, new BitSet(), searches);
        return searches;
    }

    /// Adds a search of the first node alone, and one of all.
    private void addInputSearches(List<Integer> inputs, BitSet hidden, List<BitSet> searches) {
        var nodes = new BitSet();
        inputs.stream().filter(node -> !hidden.get(node)).findFirst().ifPresent(nodes::set);
        if (nodes.isEmpty()) {
            return;
        }
        searches.add(allBut(nodes));
        inputs.stream().filter(node -> !hidden.get(node)).forEach(nodes::set);
        if (nodes.cardinality() > 1) {
            searches.add(allBut(nodes));
        }
    }

    BitSet allBut(BitSet nodes) {
        var others = new BitSet();
        others.set(0, free.nodeLimit());
        others.andNot(nodes);
        return others;
    }
}
