package io.stoker.api.job;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc("Percentiles of the time at which a waiting job will start.")
public record EstimatedStart(
        @Timestamp @Nullable String p10,
        @Timestamp @Nullable String p50,
        @Timestamp @Nullable String p90,
        String basis,
        int samples,
        @Nullable String endedEarly,
        double ageSeconds) {}
