package io.stoker.client;

import io.stoker.api.policy.Queue;
import io.stoker.api.policy.QueueChange;

/// Queues, each named by its path.
public final class Queues extends Resources<Queue> {
    Queues(Endpoint collection) {
        super(collection, Queue.class);
    }

    /// Creates the queue or changes it.
    public Reply<Queue> put(String name, QueueChange change) {
        return collection().at(name).send("PUT", change, Queue.class);
    }

    public Reply<Queue> pause(String name) {
        return action(name, "pause");
    }

    public Reply<Queue> resume(String name) {
        return action(name, "resume");
    }

    public Reply<Queue> delete(String name) {
        return remove(name);
    }
}
