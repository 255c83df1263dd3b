package io.stoker.api.job;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("Changes to a job, made together or not at all.")
@RequestBody
public record JobUpdate(
        @Doc("the limit, such as `8h`, `+30m` or `none`; only operators raise it")
                @Nullable String time,
        @AnyOf({String.class, Integer.class}) @Nullable Object priority,
        @Doc("only for a waiting job") @Nullable String queue) {}
