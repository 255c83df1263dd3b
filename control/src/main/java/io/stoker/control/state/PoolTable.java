package io.stoker.control.state;

import io.stoker.model.capacity.Realm;
import io.stoker.model.event.DecommissionEvent;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.image.SurvivingDisks;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.node.Decommission;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolStatus;
import io.stoker.scheduler.placement.EmptyCluster;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Node pools by name.
public final class PoolTable extends ResourceTable<String, Pool> {
    private @Nullable EmptyCluster resumed;
    private List<String> resumedTypes = List.of();

    PoolTable() {
        super(Pool.class, Pool.KIND);
    }

    @Override
    String key(String id) {
        return id;
    }

    void evolve(ClusterState state, PoolEvent event) {
        resumed = null;
        switch (event) {
            case PoolEvent.PoolChanged e -> {
                if (get(e.pool().name()) instanceof Pool was
                        && !was.spec().shape().equals(e.pool().spec().shape())) {
                    state.suspended.forgetDescriptions(state, e.pool(), _ -> true);
                }
                store(state, e.pool());
            }
            case PoolEvent.PoolDeleted e -> remove(e.pool().name());
        }
    }

    /// {@return whether a pool has ordered this node to stop}
    public boolean suspends(String node) {
        return values().stream()
                .anyMatch(pool -> pool.status().nodes(PoolStatus.Phase.SUSPENDING).contains(node));
    }

    public boolean anyKeepsDisks() {
        return values().stream().anyMatch(pool -> pool.spec().disksSurvive());
    }

    /// {@return whether a pool has suspended this node, and resumes it for its files}
    public boolean isResumable(ClusterState state, int nodeId) {
        if (!anyKeepsDisks()) {
            return false;
        }
        var disks = new SurvivingDisks(values(), state.reservations().values());
        return state.suspended.get(nodeId) instanceof SuspendedNode one
                ? disks.isResumable(one.node())
                : state.node(nodeId) instanceof Node node
                        && disks.isResumable(node.image(state.free));
    }

    /// {@return whether a pool of this realm has nodes that are not up}
    public boolean anySuspended(Realm realm) {
        return values().stream()
                .anyMatch(pool ->
                        pool.spec().realm() == realm
                                && pool.status().nodes(PoolStatus.Phase.UP).size()
                                        < pool.spec().max());
    }

    /// {@return whether no node has joined yet of some pool of this realm}
    public boolean anyNeverJoined(Realm realm) {
        return values().stream()
                .anyMatch(pool ->
                        pool.spec().realm() == realm
                                && pool.spec().max() > 0
                                && pool.status().learned().isEmpty());
    }

    /// {@return whether a pool of this realm has nodes of which nothing is known yet}
    public boolean anyUnknown(Realm realm) {
        return values().stream()
                .anyMatch(pool ->
                        pool.spec().realm() == realm
                                && pool.spec().max() > 0
                                && pool.shape(List.of()).isEmpty());
    }

    /// {@return the cluster with nothing running and every pool at its maximum}
    ///
    /// @param wantedTypes see [Pool#shape]
    public EmptyCluster resumed(ClusterState state, List<String> wantedTypes) {
        if (resumed != null
                && resumed.holdsFor(state.free.roster())
                && (resumedTypes.equals(wantedTypes)
                        || values().stream()
                                .allMatch(pool -> pool.status().learned().isPresent()))) {
            return resumed;
        }
        var cluster = state.newEmptyCluster();
        int id = 0;
        for (Node node : state.nodes()) {
            cluster.add(id++, node.spec);
        }
        for (Pool pool : values()) {
            Optional<NodeSpec> shape = pool.shape(wantedTypes);
            for (String name : pool.spec().nodeNames()) {
                Optional<NodeSpec> spec = state.suspended.expected(name, shape);
                if (spec.isPresent() && !state.nodes.byName.containsKey(name)) {
                    cluster.add(id++, spec.get());
                }
            }
        }
        resumed = cluster;
        resumedTypes = wantedTypes;
        return cluster;
    }

    /// Decommissioned nodes by name. No pool resumes them.
    public static final class Decommissions extends ResourceTable<String, Decommission> {
        Decommissions() {
            super(Decommission.class, Decommission.KIND);
        }

        @Override
        String key(String id) {
            return id;
        }

        void evolve(ClusterState state, DecommissionEvent event) {
            switch (event) {
                case DecommissionEvent.DecommissionStarted e -> store(state, e.decommission());
                case DecommissionEvent.DecommissionCancelled e -> remove(e.node());
            }
        }
    }
}
