package io.stoker.api.policy;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc("A limit or budget, and how much of it a queue and those below it use.")
public record LimitUse(
        @Doc("the queue that sets it") String queue,
        @Doc("the option that sets it, such as `max-gpus`") String setting,
        @Doc("such as `GPUs`, `GPU-hours` or `MiB`") String unit,
        double limit,
        @Doc("null for what each user has") @Nullable Double used,
        @Doc("when a budget begins anew") @Timestamp @Nullable String resetsAt) {}
