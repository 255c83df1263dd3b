package io.stoker.api.compat;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A task that holds GPUs for a time.")
@RequestBody
@SchemaName("Task")
public record TaskSubmission(
        @Doc("seconds") double duration,
        @Nullable String name,
        @AnyOf({String.class, Integer.class}) @Nullable Object priority,
        @Nullable Double deadline_sec,
        @Doc("default 1") @Nullable Double gpus,
        @Doc("GiB of GPU memory") @Nullable Double memory_required,
        @Nullable String queue,
        @Nullable String user,
        @Values({"real", "simulated"}) @Nullable String realm,
        @Nullable Map<String, String> labels,
        @Nullable String task_id) {}
