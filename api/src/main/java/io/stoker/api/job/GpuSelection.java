package io.stoker.api.job;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("The GPUs of one worker in a job file.")
@RequestBody
public record GpuSelection(
        @AnyOf({String.class, String[].class}) @Nullable Object type,
        @Nullable Double count,
        @Quantity @Nullable Object memory,
        @Nullable String mig,
        @Values({"none", "memory", "hardware"}) @Nullable String isolation) {}
