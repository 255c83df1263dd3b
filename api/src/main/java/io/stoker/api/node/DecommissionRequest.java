package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("How a node is decommissioned.")
@RequestBody
public record DecommissionRequest(
        @Doc("requeue the node's jobs instead of waiting for their end") @Nullable Boolean requeue,
        @Nullable String reason) {}
