package io.stoker.scheduler.preemption;

import io.stoker.scheduler.preemption.Offers.Offer;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/// The best offers of one domain that make room for a gang there, and no more than it takes.
/// Mutable.
final class DomainOffers {

    private final int number;
    private final long wanted;
    private final long kept;
    private final PriorityQueue<Offer> worstFirst = new PriorityQueue<>(1, Offer.FIRST.reversed());
    private List<Offer> sorted = List.of();
    private long gain;
    private long price;

    /// @param number the domain's number on its level
    /// @param wanted how many more workers it should have room for
    /// @param spare for how many workers beyond that offers are kept
    DomainOffers(int number, long wanted, long spare) {
        this.number = number;
        this.wanted = wanted;
        this.kept = wanted + spare;
    }

    int number() {
        return number;
    }

    long wanted() {
        return wanted;
    }

    /// {@return whether these offers make room for all}
    boolean enough() {
        return gain >= wanted;
    }

    /// {@return whether another offer must beat one of these to be kept}
    boolean full() {
        return gain >= kept;
    }

    /// {@return the one that another must beat; there must be one}
    Offer worst() {
        return worstFirst.element();
    }

    /// Takes an offer, and drops those that it makes needless.
    void add(Offer offer) {
        sorted = List.of();
        worstFirst.add(offer);
        gain += offer.gain();
        price += offer.price();
        while (gain - worst().gain() >= kept) {
            Offer worst = worstFirst.remove();
            gain -= worst.gain();
            price -= worst.price();
        }
    }

    /// {@return the rank of the last victim}
    long major() {
        return worstFirst.isEmpty() ? Long.MIN_VALUE : worst().last().major();
    }

    long minor() {
        return worstFirst.isEmpty() ? Long.MIN_VALUE : worst().last().minor();
    }

    long price() {
        return price;
    }

    /// {@return them all, the best first; read only}
    List<Offer> bestFirst() {
        if (sorted.isEmpty()) {
            sorted = new ArrayList<>(worstFirst);
            sorted.sort(Offer.FIRST);
        }
        return sorted;
    }
}
