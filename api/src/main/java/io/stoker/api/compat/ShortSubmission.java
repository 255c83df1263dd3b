package io.stoker.api.compat;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A built-in workload to run.")
@RequestBody
@SchemaName("Submit")
public record ShortSubmission(
        String workload,
        @Nullable Long size,
        @Nullable Long iterations,
        @Doc("seconds") @Nullable Double duration,
        @Doc("default 1; 2 for `ddp`") @Nullable Integer workers,
        @Nullable Integer retries,
        @Nullable String name,
        @AnyOf({String.class, Integer.class}) @Nullable Object priority,
        @Nullable Double deadline_sec,
        @Doc("default 1") @Nullable Double gpus,
        @Doc("GiB of GPU memory; a virtual GPU has what its node declares")
                @Nullable Double memory_required,
        @Nullable String queue,
        @Nullable String user,
        @Values({"real", "simulated"}) @Nullable String realm,
        @Nullable Map<String, String> labels,
        @Nullable String task_id) {}
