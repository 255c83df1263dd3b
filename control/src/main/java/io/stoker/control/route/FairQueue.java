package io.stoker.control.route;

import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The waiting requests of one service. The next one is that of the user with the fewest open
/// requests, and equal users take turns. The same holds among the tokens of one user, so more
/// tokens do not give a user a larger share.
final class FairQueue<T> {
    /// The requests of all users, of one user, or of one line of a token.
    private static final class Share<T> {

        private final TreeMap<String, Share<T>> children = new TreeMap<>();

        /// Both hold only children with waiting requests.
        private final TreeSet<Share<T>> byTurn = new TreeSet<>(Share::compareTurns);

        private final TreeSet<Share<T>> byLength = new TreeSet<>(Share::compareLengths);
        private final TreeSet<Ticket<T>> tickets = new TreeSet<>(Ticket.BY_ARRIVAL);
        private int open;
        private int waiting;
        private long turn;

        private Share(long turn) {
            this.turn = turn;
        }

        private static int compareTurns(Share<?> one, Share<?> other) {
            return one.open != other.open
                    ? one.open - other.open
                    : Long.compare(one.turn, other.turn);
        }

        private static int compareLengths(Share<?> one, Share<?> other) {
            return one.waiting != other.waiting
                    ? one.waiting - other.waiting
                    : Long.compare(one.turn, other.turn);
        }

        /// {@return the child with the longest line, or the preferred one if that is as long}
        private Share<T> longest(String preferred) {
            Share<T> own = children.get(preferred);
            return own != null && own.waiting == byLength.last().waiting ? own : byLength.last();
        }
    }

    private final Share<T> all = new Share<>(0);
    private long turns;

    int size() {
        return all.waiting;
    }

    boolean isEmpty() {
        return all.waiting == 0;
    }

    int open() {
        return all.open;
    }

    Ticket<T> oldest() {
        return all.tickets.first();
    }

    void add(Ticket<T> ticket) {
        all.tickets.add(ticket);
        count(ticket, 0, 1).tickets.add(ticket);
    }

    /// Does nothing if the request does not wait here.
    void remove(Ticket<T> ticket) {
        if (all.tickets.remove(ticket)) {
            count(ticket, 0, -1).tickets.remove(ticket);
        }
    }

    /// @param limited whether requests compete for places; if not, the shares are not worth their
    ///   cost
    void opened(Ticket<T> ticket, boolean limited) {
        all.open++;
        ticket.counted = limited;
        if (limited) {
            count(ticket, 1, 0);
        }
        remove(ticket);
    }

    void closed(Ticket<T> ticket) {
        all.open--;
        if (ticket.counted) {
            count(ticket, -1, 0);
        }
    }

    /// Offers the first request of each line in turn, until one is taken. The queue may change only
    /// in a call that takes it.
    boolean offer(Predicate<Ticket<T>> takes) {
        for (Share<T> user : all.byTurn) {
            for (Share<T> line : user.byTurn) {
                if (takes.test(line.tickets.first())) {
                    return true;
                }
            }
        }
        return false;
    }

    /// {@return the request that a full queue drops: the newest of the longest line}
    Ticket<T> surplus(Ticket<T> newcomer) {
        return all.longest(newcomer.demand.user()).longest(newcomer.line).tickets.last();
    }

    private Share<T> count(Ticket<T> ticket, int open, int waiting) {

        all.waiting += waiting;
        return count(count(all, ticket.demand.user(), open, waiting), ticket.line, open, waiting);
    }

    private Share<T> count(Share<T> parent, String name, int open, int waiting) {
        Share<T> share = parent.children.computeIfAbsent(name, _ -> new Share<>(turns++));
        if (share.waiting > 0) {
            parent.byTurn.remove(share);
            parent.byLength.remove(share);
        }
        share.open += open;
        share.waiting += waiting;
        if (open != 0) {
            share.turn = turns++;
        }
        if (share.waiting > 0) {
            parent.byTurn.add(share);
            parent.byLength.add(share);
        } else if (share.open == 0) {
            parent.children.remove(name);
        }
        return share;
    }
}
