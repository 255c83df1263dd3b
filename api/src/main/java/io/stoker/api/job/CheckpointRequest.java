package io.stoker.api.job;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import org.jspecify.annotations.Nullable;

@Doc("A request to save a checkpoint.")
@RequestBody
@SchemaName("Patience")
public record CheckpointRequest(
        @Doc("how long the answer is awaited, 1 s to 1 h; default 60 s") @Quantity
                @Nullable Object timeout) {}
