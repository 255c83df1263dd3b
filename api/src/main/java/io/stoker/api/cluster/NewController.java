package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("A controller that is about to join.")
@RequestBody
public record NewController(
        String name,
        String raft,
        @Nullable String http,
        @Nullable String agents,
        @Doc("its former Raft identity, if it has one") @Nullable String seat) {}
