package io.stoker.scheduler.capacity;

import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.pending.PendingReason;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/// The pools that workers with one GPU request may use, best preference first. It stays right as
/// nodes change, until a class of nodes appears that was not there when it was made.
public final class Target {

    private final Realm realm;
    private final GpuRequest gpus;
    private final List<List<NodePool>> tiers;
    private final List<NodeClass> classes;
    private final FreeIndex owner;
    private final int madeAt;
    private long[] masks = {};
    private HardwareIndex.Unready unready = HardwareIndex.Unready.NONE;
    private long unreadyStamp;

    Target(
            FreeIndex owner,
            Realm realm,
            GpuRequest gpus,
            List<List<NodePool>> tiers,
            List<NodeClass> classes) {
        this.realm = realm;
        this.gpus = gpus;
        this.tiers = tiers;
        this.classes = classes;
        this.owner = owner;
        this.madeAt = owner.classCount();
    }

    /// {@return whether it still names all pools of this index that its workers may use}
    public boolean holdsFor(FreeIndex free) {
        return owner == free && madeAt == free.classCount();
    }

    public List<List<NodePool>> tiers() {
        return tiers;
    }

    /// {@return how many workers the free GPUs have room for; no bound for workers without GPUs}
    public long fitting() {
        long count = 0;
        for (List<NodePool> tier : tiers) {
            count += fitting(tier);
        }
        return count;
    }

    /// {@return the same for one preference alone}
    public long fitting(List<NodePool> tier) {
        if (gpus.count() == 0) {
            return Long.MAX_VALUE >> 8;
        }
        long count = 0;
        for (NodePool pool : tier) {
            count += pool.fitting(gpus);
        }
        return count;
    }

    /// {@return [#fitting] without the nodes whose power budgets admit not one worker} For workers
    /// that state no power of their own.
    public long fittingWithinPower() {
        if (gpus.count() == 0) {
            return fitting();
        }
        long count = 0;
        for (NodeClass each : classes) {
            long adds =
                    each.drawsAlike()
                            ? gpus.count() * each.loadMilliwatts(1, gpus.milliEach(), 0)
                            : 0;
            for (List<NodePool> tier : tiers) {
                for (NodePool pool : tier) {
                    count +=
                            each.pools().contains(pool)
                                    ? owner.power().fitting(pool, gpus, adds)
                                    : 0;
                }
            }
        }
        return count;
    }

    /// {@return its pools by the power that a GPU of such a worker adds, lowest first}
    public List<List<NodePool>> tiersByPower(int statedWatts) {
        var byPower = new TreeMap<Long, List<NodePool>>();
        for (NodeClass each : classes) {
            for (NodePool pool : each.pools()) {
                if (tiers.stream().anyMatch(tier -> tier.contains(pool))) {
                    long adds =
                            each.loadMilliwatts(
                                    Long.lowestOneBit(pool.mask()), gpus.milliEach(), statedWatts);
                    byPower.computeIfAbsent(adds, _ -> new ArrayList<>()).add(pool);
                }
            }
        }
        return List.copyOf(byPower.values());
    }

    /// {@return nodes whose budgets admit not one such worker}
    public BitSet nodesWithoutPower() {
        long adds = minMilliwatts();
        return adds == 0 ? new BitSet(0) : BitSet.valueOf(owner.power().blocked(adds));
    }

    /// {@return false only if the budgets admit fewer such workers outside these nodes} Costs a
    /// step for each node with room.
    public boolean mayPower(int workers, BitSet excluded) {
        long adds = wholeGpus() ? minMilliwatts() : 0;
        if (adds == 0) {
            return true;
        }
        var nodes = new BitSet();
        forEachNode(nodes::set);
        nodes.andNot(excluded);
        return owner.power()
                        .maxWorkers(
                                nodes,
                                node -> Long.bitCount(owner.table().usable(node)) / gpus.count(),
                                adds)
                >= workers;
    }

    private long minMilliwatts() {
        long min = classes.isEmpty() || gpus.count() == 0 ? 0 : Long.MAX_VALUE;
        for (NodeClass each : classes) {
            min =
                    Math.min(
                            min,
                            min > 0 && each.drawsAlike()
                                    ? gpus.count() * each.loadMilliwatts(1, gpus.milliEach(), 0)
                                    : 0);
        }
        return min;
    }

    /// {@return the GPUs of a node that such workers may use, free or not}
    public long gpusOn(int node) {
        if (masks.length == 0) {
            masks = new long[madeAt];
            classes.forEach(each -> masks[each.number()] = each.mask(gpus));
        }
        int own = owner.table().classOf[node];
        return own >= 0 && own < masks.length ? masks[own] : 0;
    }

    /// {@return whether these GPUs of a node would hold one worker} A worker takes one of the
    /// wanted types, so GPUs of several do not add up.
    public boolean holdsWorker(int node, long usableGpus) {
        int own = owner.table().classOf[node];
        for (NodeClass each : classes) {
            if (each.number() == own) {
                return each.workersByGpus(gpus, usableGpus) > 0;
            }
        }
        return false;
    }

    /// {@return whether a node that this may use is also one that `other` may use}
    public boolean meets(Target other) {
        for (NodeClass own : classes) {
            if (own.openCount > 0 && other.classes.contains(own)) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether the open nodes have GPUs for a gang of this size, if nobody else held any}
    public boolean fitsWhenEmpty(int workers) {
        long most = 0;
        for (NodeClass each : classes) {
            most += each.openCount * each.workersByGpus(gpus);
        }
        return most >= workers;
    }

    /// {@return whether each worker wants one or more whole GPUs}
    public boolean wholeGpus() {
        return gpus.count() > 0 && !gpus.fractional() && !gpus.wantsMig();
    }

    /// Visits the nodes whose free GPUs have room for a worker that wants [#wholeGpus]; a node with
    /// GPUs of several wanted types once for each.
    public void forEachNode(IntConsumer action) {
        for (List<NodePool> tier : tiers) {
            for (NodePool pool : tier) {
                pool.forEachNode(gpus.count(), action);
            }
        }
    }

    boolean anyOpen() {
        return classes.stream().anyMatch(some -> some.openCount > 0);
    }

    /// {@return what is missing now}
    public Shortage shortage() {
        return shortage(owner.workersBehindFences(realm, gpus), unready());
    }

    /// {@return the free GPUs that a search sees now, as the reason of a gang that needs more}
    public PendingReason tooFewGpus(int workers) {
        return shortage(0, HardwareIndex.Unready.NONE).tooFewGpus(workers);
    }

    private Shortage shortage(long fenced, HardwareIndex.Unready notReady) {
        long freeMilli = 0;
        long freeGpus = 0;
        int largest = 0;
        for (List<NodePool> tier : tiers) {
            for (NodePool pool : tier) {
                freeMilli += pool.freeMilli();
                freeGpus += pool.freeGpus();
                largest = Math.max(largest, pool.largestFree());
            }
        }
        return new Shortage(
                realm,
                gpus,
                owner.openNodes(realm),
                owner.closedNodes(realm),
                anyOpen(),
                fitting(),
                freeMilli,
                freeGpus,
                largest,
                fenced,
                notReady);
    }

    /// All shapes that a cycle refuses one after the other share one count.
    private HardwareIndex.Unready unready() {
        long stamp = owner.version(realm) + owner.allocatedSum();
        if (stamp != unreadyStamp) {
            unreadyStamp = stamp;
            unready = owner.hardware().unready(this, gpus);
        }
        return unready;
    }

    /// {@return the GPUs of a node that a worker with these could have in their place, free or not}
    public long alternatives(int node, long held) {
        List<NodePool> own = owner.classes().ofNode(node).pools();
        for (List<NodePool> tier : tiers) {
            for (NodePool pool : tier) {
                if ((held & ~pool.mask()) == 0 && own.contains(pool)) {
                    return pool.mask();
                }
            }
        }
        return held;
    }
}
