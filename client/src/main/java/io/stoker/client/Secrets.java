package io.stoker.client;

import io.stoker.api.access.Secret;
import io.stoker.api.access.SecretRequest;

/// The secrets of one user. Values cannot be read back.
public final class Secrets {

    private final Endpoint collection;
    private final Query owner;

    Secrets(Endpoint collection, Query owner) {
        this.collection = collection;
        this.owner = owner;
    }

    public Items<Secret> list() {
        return collection.with(owner).list(Secret.class, Integer.MAX_VALUE);
    }

    public Reply<Secret> set(String name, String value) {
        return collection.at(name).with(owner).send("PUT", new SecretRequest(value), Secret.class);
    }

    public void delete(String name) {
        collection.at(name).with(owner).delete();
    }
}
