package io.stoker.api.history;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("What agents have measured of a job's GPUs.")
public record GpuUse(
        @Doc("GPU-hours for which the load was measured") @Nullable Double measuredGpuHours,
        @Doc("those without load; null where none were measured") @Nullable Double idleGpuHours,
        @Doc("of whole GPUs; null where no power was measured") @Nullable Double measuredEnergyKwh,
        @Doc("present while its GPUs are idle for longer than its queue allows")
                @Nullable String idleWarning) {}
