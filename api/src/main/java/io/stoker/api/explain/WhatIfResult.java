package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A simulation of the cluster until its work is done, as it is and with the changes.")
public record WhatIfResult(
        String apiVersion,
        String kind,
        @Doc("the changes in words") String change,
        @Doc("the number of runs that the values are averaged over") int runs,
        @Doc("what was assumed") String basis,
        @Doc("whether a run reached its step limit, so that what came later is missing")
                boolean cutShort,
        List<Row> measures) {
    @Doc("One measure. A value is null when it was never reached or does not apply.")
    @SchemaName("WhatIfMeasure")
    public record Row(
            String key,
            String label,
            @Values({"seconds", "ratio", "count", "gpu_hours", "dollars"}) String unit,
            @Nullable Double asItIs,
            @Nullable Double changed,
            @Doc("whether the difference may be due to chance") boolean mayBeChance) {}
}
