package io.stoker.api.history;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("GPU time, energy, carbon and cost of ended and running work, in groups.")
public record UsageReport(
        String apiVersion,
        String kind,
        @Doc("rounded down to a full hour; null for the start of the history") @Timestamp
                @Nullable String since,
        @Doc("rounded down to a full hour; by default the end of the present one") @Timestamp
                String until,
        @Doc("whether that is another period than was asked for") boolean rounded,
        @Doc("the time zone in which days and months begin") String zone,
        List<Item> items,
        Item total,
        @Doc("times for which jobs and usage may be missing") List<Gap> gaps) {

    @Doc("One group. It has the names that the report is grouped by.")
    @SchemaName("UsageItem")
    public record Item(
            @Omitted @Nullable String user,
            @Omitted @Nullable String queue,
            @Doc("empty for work without GPUs") @Omitted @Nullable String gpuType,
            @Omitted @Nullable String hour,
            @Omitted @Nullable String day,
            @Omitted @Nullable String month,
            @Doc("the value of `label:KEY`; empty for jobs without it") @Omitted
                    @Nullable String label,
            @Doc("jobs that were first scheduled in this period") long jobs,
            double gpuHours,
            @Doc("start-up, lost work and stopping, of workers that have ended")
                    double wastedGpuHours,
            double wastedRatio,
            @Doc("estimated from the GPU types") double energyKwh,
            @Doc("null when some of the time had no carbon intensity") @Nullable Double carbonKg,
            @Doc("null when some of the time had no price") @Nullable Double costDollars,
            @Nullable Double wastedDollars,
            @Doc("the cost of the time that had a price") double knownCostDollars,
            double unpricedGpuHours,
            @Doc("GPU-hours for which the load was measured") @Nullable Double measuredGpuHours,
            @Doc("those without load; null where none were measured") @Nullable Double idleGpuHours,
            @Doc("of whole GPUs; null where no power was measured")
                    @Nullable Double measuredEnergyKwh) {}

    @SchemaName("HistoryGap")
    public record Gap(
            @Doc("null for all earlier time") @Timestamp @Nullable String from,
            @Timestamp String until) {}
}
