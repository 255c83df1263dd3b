package io.stoker.scheduler.preemption;

import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.preemption.Rivalry.Rival;
import io.stoker.scheduler.running.HolderTable;
import io.stoker.scheduler.running.OfferBounds;
import io.stoker.scheduler.running.RunningJobs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The waiting job that room is searched for, in numbers: a look at an entry of [HolderTable] tells
/// whether that gang may be stopped for it. Made by [Rivalry], which knows the rule.
final class Challenger {

    /// The rule in numbers.
    ///
    /// @param ranks what says who is furthest behind
    /// @param mostPriority gangs of its tier and a higher priority are never stopped
    /// @param queues whose gangs may be stopped, by [HolderTable#queue]
    /// @param mayReclaim whether the job may take back what other queues borrow
    /// @param reclaimable epochs of those that it may take it from now, whatever the rest says
    /// @param spared gangs that this search leaves running; null for none, so that no gang is read
    /// @param queuesBelow whose gangs of a lower tier may be stopped; includes `queues`
    /// @param sparesPeers whether other users' gangs of its tier and priority keep running
    record Rule(
            HolderTable.Ranks ranks,
            long mostPriority,
            boolean[] queues,
            boolean mayReclaim,
            Set<Long> reclaimable,
            @Nullable Predicate<RunningGang> spared,
            int tier,
            boolean[] queuesBelow,
            boolean sparesPeers) {}

    private final HolderTable holders;
    private final boolean byOrder;
    private final long mostPriority;
    private final boolean[] queues;
    private final Set<Long> reclaimable;
    private final boolean mayReclaim;
    private final @Nullable Predicate<RunningGang> spared;
    private final int tier;
    private final boolean[] queuesBelow;

    /// Null unless the rule spares peers.
    private final @Nullable String user;

    private final long major;
    private final long minor;
    private final long now;

    Challenger(HolderTable holders, PendingJob wanted, Rule rule, long now) {
        this.holders = holders;
        this.byOrder = rule.ranks().byOrder();
        this.mostPriority = rule.mostPriority();
        this.queues = rule.queues();
        this.reclaimable = rule.reclaimable();
        this.mayReclaim = rule.mayReclaim();
        this.spared = rule.spared();
        this.tier = rule.tier();
        this.queuesBelow = rule.queuesBelow();
        this.user = rule.sparesPeers() ? wanted.spec().user() : null;
        this.major = rule.ranks().order().major(wanted);
        this.minor = rule.ranks().order().minor(wanted);
        this.now = now;
    }

    /// {@return who might be stopped on each node}
    HolderTable holders() {
        return holders;
    }

    /// {@return at least the nodes of all gangs that it [#takes]; empty if more than `maxGangs`
    /// would have to be read}
    Optional<BitSet> nodes(RunningJobs running, int maxGangs) {
        List<Collection<RunningGang>> yielding = new ArrayList<>();
        int count = reclaimable.size();
        int number = 0;
        for (String queue : holders.queues()) {
            if (queuesBelow[number++]) {
                yielding.add(running.ofQueue(queue));
                count += yielding.getLast().size();
            }
        }
        if (count > maxGangs) {
            return Optional.empty();
        }
        var nodes = new BitSet(holders.nodeLimit());
        Consumer<RunningGang> add =
                gang -> gang.held().forEach(worker -> nodes.set(worker.nodeId()));
        reclaimable.forEach(epoch -> running.find(epoch).ifPresent(add));
        for (Collection<RunningGang> gangs : yielding) {
            for (RunningGang gang : gangs) {
                if (tier == 0 && gang.job().priority() > mostPriority) {
                    break;
                }
                add.accept(gang);
            }
        }
        return Optional.of(nodes);
    }

    /// {@return whether some queue's gangs are stopped only by reclaim}
    boolean sparesQueues() {
        for (boolean yields : queuesBelow) {
            if (!yields) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether a gang on a node may be stopped for the job now}
    ///
    /// @param row the node's row
    boolean takes(long[] row, int node, int entry) {
        return HolderTable.mayStopAt(row, entry) <= now && wouldTake(row, node, entry);
    }

    /// {@return the same for a gang that is known to stand there}
    boolean takes(int node, RunningGang gang) {
        int entry = holders.find(node, gang);
        return entry >= 0 && takes(holders.row(node), node, entry);
    }

    /// {@return from when on it may be, if only its minimum time is in the way, epoch ms; far in
    /// the future for never}
    long takesFrom(long[] row, int node, int entry) {
        long at = HolderTable.mayStopAt(row, entry);
        return at > now && at != Long.MAX_VALUE && (mayReclaim || wouldTake(row, node, entry))
                ? at
                : Long.MAX_VALUE;
    }

    private boolean wouldTake(long[] row, int node, int entry) {
        if (spared != null && spared.test(holders.gang(node, entry))) {
            return false;
        }
        if (mayReclaim && reclaimable.contains(holders.gang(node, entry).epoch())) {
            return true;
        }
        if (HolderTable.tier(row, entry) != tier) {
            return HolderTable.tier(row, entry) < tier
                    && queuesBelow[HolderTable.queue(row, entry)];
        }
        return HolderTable.priority(row, entry) <= mostPriority
                && goesBefore(row, entry)
                && queues[HolderTable.queue(row, entry)]
                && !isPeer(row, node, entry);
    }

    private boolean isPeer(long[] row, int node, int entry) {
        return user != null
                && HolderTable.priority(row, entry) == mostPriority
                && !user.equals(holders.gang(node, entry).job().spec().user());
    }

    /// Equals do not yield: each of those that were stopped would stop the next.
    private boolean goesBefore(long[] row, int entry) {
        long other = HolderTable.orderMajor(row, entry);
        return major != other ? major < other : minor < HolderTable.orderMinor(row, entry);
    }

    /// {@return a gang on a node as a rival}
    Rival rival(long[] row, int node, int entry) {
        return new Rival(
                holders.gang(node, entry),
                holders.major(row, entry),
                holders.minor(row, entry),
                HolderTable.price(row, entry, now));
    }

    /// {@return how the gang compares to a rival: below 0 when it is further behind, whatever they
    /// cost}
    int compareRanks(long[] row, int entry, Rival other) {
        int majors = Long.compare(holders.major(row, entry), other.major());
        return majors != 0 ? majors : Long.compare(holders.minor(row, entry), other.minor());
    }

    /// {@return the limits outside which no gang is stopped for the job}
    OfferBounds.Reach reach() {
        return mayReclaim || tier > 0
                ? new OfferBounds.Reach(Long.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE)
                : new OfferBounds.Reach(
                        mostPriority,
                        byOrder || holders.isTiered() ? Long.MAX_VALUE : mostPriority,
                        major);
    }
}
