package io.stoker.scheduler.preemption;

import io.stoker.scheduler.running.OfferBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// The domains of one level that could hold a gang, the cheapest first. A domain's offers are
/// gathered only when its lower bound comes before every domain that is left. Mutable.
final class DomainRanking {

    /// Bounds of nodes that are read in the time of one step.
    private static final int BOUNDS_PER_STEP = 8;

    private enum Stage {
        /// From bounds that may be old.
        ESTIMATED,
        /// From current bounds.
        BOUNDED,
        /// From its offers.
        GATHERED
    }

    /// The cost of a domain, or a lower bound on it: the rank of its last victim, and the price of
    /// all.
    private record Cost(DomainOffers domain, Stage stage, long major, long minor, long price)
            implements Comparable<Cost> {

        @Override
        public int compareTo(Cost other) {
            if (major != other.major) {
                return Long.compare(major, other.major);
            }
            if (minor != other.minor) {
                return Long.compare(minor, other.minor);
            }
            return price != other.price
                    ? Long.compare(price, other.price)
                    : domain.number() - other.domain.number();
        }
    }

    private final PriorityQueue<Cost> open = new PriorityQueue<>();
    private final List<DomainOffers> ranked = new ArrayList<>();
    private final OfferBounds bounds;
    private final OfferBounds.Reach reach;
    private final IntFunction<int[]> nodesOf;
    private final Consumer<DomainOffers> gather;
    private final int maxGain;
    private int boundsRead;

    /// @param nodesOf the nodes of a domain, by its number
    /// @param gather looks for the offers of a domain
    /// @param maxGain for how many workers one node has room at most
    DomainRanking(
            OfferBounds bounds,
            OfferBounds.Reach reach,
            IntFunction<int[]> nodesOf,
            Consumer<DomainOffers> gather,
            int maxGain) {
        this.bounds = bounds;
        this.reach = reach;
        this.nodesOf = nodesOf;
        this.gather = gather;
        this.maxGain = maxGain;
    }

    int steps() {
        return boundsRead / BOUNDS_PER_STEP;
    }

    /// Adds a domain whose offers are known.
    void addGathered(DomainOffers domain) {
        if (domain.enough()) {
            open.add(
                    new Cost(
                            domain,
                            Stage.GATHERED,
                            domain.major(),
                            domain.minor(),
                            domain.price()));
        }
    }

    /// Adds a domain that lacks room and whose offers are not known.
    ///
    /// @param candidates how many of its nodes may have an offer
    void add(DomainOffers domain, int candidates) {
        boundsRead += candidates;
        if ((long) candidates * maxGain >= domain.wanted()) {
            boundsRead += nodesOf.apply(domain.number()).length;
            bound(domain, Stage.ESTIMATED);
        }
    }

    /// The gang needs offers of some number of nodes, so the domain costs at least that many of the
    /// lowest bounds. A node's price counts only at the last rank: at a higher rank than its bound
    /// has, it may be cheaper.
    private void bound(DomainOffers domain, Stage stage) {
        int[] nodes = nodesOf.apply(domain.number());
        int needed = (int) Math.ceilDiv(domain.wanted(), maxGain);
        int[] lowest = new int[needed + 1];
        int size = 0;
        for (int node : nodes) {
            if (bounds.mayOffer(node, reach)) {
                if (stage == Stage.BOUNDED) {
                    bounds.reprice(node);
                }
                int at = size;
                for (; at > 0 && bounds.compare(node, lowest[at - 1]) < 0; at--) {
                    lowest[at] = lowest[at - 1];
                }
                lowest[at] = node;
                size = Math.min(needed, size + 1);
            }
        }
        if (size == needed) {
            long major = bounds.major(lowest[size - 1]);
            long minor = bounds.minor(lowest[size - 1]);
            long price = 0;
            for (int i = 0; i < size; i++) {
                int node = lowest[i];
                boolean last = bounds.major(node) == major && bounds.minor(node) == minor;
                price += last ? bounds.price(node) : 0;
            }
            open.add(new Cost(domain, stage, major, minor, price));
        }
    }

    /// {@return whether there are more domains than `index`}
    boolean has(int index) {
        while (ranked.size() <= index && !open.isEmpty()) {
            Cost next = open.remove();
            switch (next.stage()) {
                case ESTIMATED -> bound(next.domain(), Stage.BOUNDED);
                case BOUNDED -> {
                    gather.accept(next.domain());
                    addGathered(next.domain());
                }
                case GATHERED -> ranked.add(next.domain());
            }
        }
        return index < ranked.size();
    }

    /// {@return a domain that it [#has], the cheapest being 0}
    DomainOffers get(int index) {
        return ranked.get(index);
    }
}
