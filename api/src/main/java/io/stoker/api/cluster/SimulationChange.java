package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Range;
import io.stoker.api.schema.RequestBody;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc(
        "Settings of the job generator to change. Resuming returns to the rate before"
                + " the pause, or to `Normal` after a restart of the controller.")
@RequestBody
public record SimulationChange(
        @Doc("0, or 0.1 to 50") @Range(min = 0, max = 50) @Nullable Double jobsPerMinute,
        @Doc("`Light Load`, `Normal`, `High Load`, `Extreme` or `MAXIMUM`") @Nullable String preset,
        @Nullable Boolean paused,
        @Nullable Long seed,
        @Doc("the same keys, one level down") @Nullable Map<String, Object> spec) {}
