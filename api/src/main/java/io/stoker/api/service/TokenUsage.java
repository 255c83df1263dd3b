package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Tokens of the calls of models, in groups. Days are those of UTC.")
public record TokenUsage(
        String apiVersion,
        String kind,
        @Doc("rounded down to a day; null for the start of the counts") @Timestamp
                @Nullable String since,
        @Doc("rounded down to a day; by default the end of today") @Timestamp
                @Nullable String until,
        @Doc("whether that is another period than was asked for") boolean rounded,
        List<Item> items,
        Item total) {
    @Doc("One group. It has the names that the report is grouped by.")
    @SchemaName("TokenUsageItem")
    public record Item(
            @Doc("empty for calls with another token") @Omitted @Nullable String key,
            @Omitted @Nullable String user,
            @Omitted @Nullable String model,
            @Omitted @Nullable String service,
            @Omitted @Nullable String queue,
            @Omitted @Nullable String day,
            @Omitted @Nullable String month,
            long requests,
            @Doc("requests without a final count from the engine") long estimatedRequests,
            long promptTokens,
            long completionTokens,
            @Doc("its share, by tokens, of what the replicas held; null if unknown")
                    @Nullable Double gpuHours,
            @Doc("of those GPU-hours; null without a price") @Nullable Double costDollars,
            @Nullable Double gpuHoursPerMillionTokens,
            @Nullable Double dollarsPerMillionTokens) {}
}
