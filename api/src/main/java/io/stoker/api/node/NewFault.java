package io.stoker.api.node;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("A fault to inject into a simulated node.")
@RequestBody
public record NewFault(
        @Doc("as in a Fault; default `NODE_DOWN`") @Nullable String kind,
        @Doc("name or number") @AnyOf({String.class, Integer.class}) Object node,
        @Nullable Integer gpu,
        @Nullable Double durationSeconds,
        @Nullable String message) {}
