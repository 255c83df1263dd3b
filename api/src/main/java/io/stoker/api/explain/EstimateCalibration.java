package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("How estimated starts compare with the real ones.")
public record EstimateCalibration(
        String apiVersion,
        String kind,
        long starts,
        long open,
        long before,
        long byMedian,
        long after,
        @Nullable Double insideRatio,
        @Nullable PinballLoss pinballSeconds) {

    public record PinballLoss(double p10, double p50, double p90) {}
}
