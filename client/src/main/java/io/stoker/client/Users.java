package io.stoker.client;

import io.stoker.api.access.ClusterUser;

/// The cluster's users.
public final class Users {

    private final Endpoint collection;
    private final Resources<ClusterUser> users;

    Users(Endpoint collection) {
        this.collection = collection;
        users = new Resources<>(collection, ClusterUser.class);
    }

    public Items<ClusterUser> list(Query filters, int max) {
        return users.list(filters, max);
    }

    public Reply<ClusterUser> disable(String name) {
        return users.action(name, "disable");
    }

    public void delete(String name) {
        collection.at(name).delete();
    }

    public Reply<ClusterUser> enable(String name) {
        return users.action(name, "enable");
    }
}
