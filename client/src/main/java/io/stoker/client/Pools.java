package io.stoker.client;

import io.stoker.api.pool.NodePool;
import io.stoker.api.pool.PoolChange;

/// Node pools by name.
public final class Pools extends Resources<NodePool> {
    Pools(Endpoint collection) {
        super(collection, NodePool.class);
    }

    public Reply<NodePool> create(PoolChange pool) {
        return collection().send("POST", pool, NodePool.class);
    }

    /// Changes the fields that are not null, and ends the pool's backoff.
    public Reply<NodePool> update(String name, PoolChange change) {
        return collection().at(name).send("PUT", change, NodePool.class);
    }

    /// Removes a pool. Nodes that are up stay in the cluster.
    public Reply<NodePool> delete(String name) {
        return remove(name);
    }
}
