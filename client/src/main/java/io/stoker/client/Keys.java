package io.stoker.client;

import io.stoker.api.access.ModelKey;
import io.stoker.api.access.ModelKeyChange;
import io.stoker.api.access.ModelKeyRequest;

/// Keys, which only call models.
public final class Keys extends Resources<ModelKey> {
    Keys(Endpoint collection) {
        super(collection, ModelKey.class);
    }

    /// {@return the key with its secret}
    public Reply<ModelKey> create(ModelKeyRequest request) {
        return collection().send("POST", request, ModelKey.class);
    }

    public Reply<ModelKey> update(String id, ModelKeyChange change) {
        return collection().at(id).send("PATCH", change, ModelKey.class);
    }

    public void revoke(String id) {
        remove(id);
    }
}
