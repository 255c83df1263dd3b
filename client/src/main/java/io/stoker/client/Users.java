package io.stoker.client;

import io.stoker.api.access.ClusterUser;

/// The cluster's users.
public final class Users {

    private final Resources<ClusterUser> users;

    Users(Endpoint collection) {
        users = new Resources<>(collection, ClusterUser.class);
    }

    public Items<ClusterUser> list(Query filters, int max) {
        return users.list(filters, max);
    }

    public Reply<ClusterUser> disable(String name) {
        return users.action(name, "disable");
    }

    public Reply<ClusterUser> enable(String name) {
        return users.action(name, "enable");
    }
}
