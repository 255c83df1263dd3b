package io.stoker.api.pool;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc(
        "A pool's settings. A new pool needs `max`, `resume` and `suspend`; in a change, a field that is left out stays.")
@RequestBody
public record PoolChange(
        @Doc("only when the pool is created") @Nullable String name,
        @Nullable Integer min,
        @Nullable Integer max,
        @Nullable String resume,
        @Nullable String suspend,
        @Doc("a host list such as `gpu[01-16]`; default `NAME-[1-max]`") @Nullable String nodes,
        @Nullable Integer gpus,
        @Nullable String gpuType,
        @Quantity @Nullable String cpus,
        @Quantity @Nullable String memory,
        @Quantity @Nullable String idle,
        @Quantity @Nullable String cooldown,
        @Quantity @Nullable String bootTimeout,
        @Quantity @Nullable String commandTimeout,
        @Doc("whether suspended nodes keep their results") @Nullable Boolean disksSurvive) {

    /// {@return a new pool with default settings}
    public static PoolChange of(String name, int min, int max, String resume, String suspend) {
        return new PoolChange(
                name, min, max, resume, suspend, null, null, null, null, null, null, null, null,
                null, null);
    }
}
