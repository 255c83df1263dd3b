package io.stoker.model.image;

import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.reservation.ReservationImage;
import java.util.Collection;
import java.util.Optional;

/// Tells the nodes that pools with `disksSurvive` have merely suspended from those that are lost.
public record SurvivingDisks(Collection<Pool> pools, Collection<ReservationImage> reservations) {

    /// {@return whether a pool has ordered it off, and it has neither been lost nor failed to
    /// resume}
    public boolean isSuspended(NodeImage node) {
        return poolOf(node).isPresent();
    }

    /// {@return whether it is suspended, and its pool resumes it for a job that needs its files}
    public boolean isResumable(NodeImage node) {
        return poolOf(node)
                        .filter(pool -> pool.allows(node.spec().name()))
                        .filter(pool -> !isDrainedByOperator(node, pool))
                        .isPresent()
                && reservations.stream().noneMatch(one -> isInMaintenance(node, one));
    }

    private Optional<Pool> poolOf(NodeImage node) {
        String name = node.spec().name();
        return pools.stream()
                .filter(pool -> pool.spec().keepsResultsOn(name))
                .filter(pool ->
                        SuspendedNode.is(node)
                                || pool.status().nodes(PoolStatus.Phase.SUSPENDING).contains(name))
                .filter(pool -> !pool.status().resume().nodes().contains(name))
                .findFirst();
    }

    private static boolean isDrainedByOperator(NodeImage node, Pool pool) {
        return node.drained()
                && (SuspendedNode.is(node)
                        || !node.drainSource().equals(DrainSource.ofPool(pool.name())));
    }

    private static boolean isInMaintenance(NodeImage node, ReservationImage one) {
        return one.spec().maintenance()
                && one.open()
                && one.nodes().contains(node.id())
                && !one.spec().place().singleGpus().containsKey(node.spec().name());
    }
}
