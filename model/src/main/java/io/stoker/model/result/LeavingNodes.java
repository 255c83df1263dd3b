package io.stoker.model.result;

import io.stoker.model.node.Decommission;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolStatus;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/// The nodes that a pool or an operator is about to switch off.
public final class LeavingNodes {

    private LeavingNodes() {}

    /// {@return their names}
    public static SortedSet<String> of(
            Collection<Pool> pools, Collection<Decommission> decommissions) {
        var names = new TreeSet<String>();
        decommissions.forEach(one -> names.add(one.node()));
        for (Pool pool : pools) {
            names.addAll(pool.status().nodes(PoolStatus.Phase.DRAINING));
            names.addAll(pool.status().nodes(PoolStatus.Phase.SUSPENDING));
        }
        return names;
    }

    /// {@return those of them whose results have to move first}
    public static SortedSet<String> losingDisks(
            Collection<Pool> pools, Collection<Decommission> decommissions) {
        return of(
                pools.stream().filter(pool -> !pool.spec().disksSurvive()).toList(), decommissions);
    }
}
