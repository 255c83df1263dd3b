package io.stoker.control.scale;

import io.stoker.control.service.GatewayReport.Load;

/// Each gateway reads the engine's metric from all replicas, so only one gateway's reading counts.
final class EngineReadings {
    private String source = "";
    private long readAt = Long.MIN_VALUE;

    /// {@return the load, without the metric if another gateway supplies it}
    Load counted(long now, String gateway, Load load) {
        if (load.engineMetric() < 0) {
            return load;
        }
        if (gateway.equals(source) || missing(now)) {
            source = gateway;
            readAt = now;
            return load;
        }
        return new Load(
                load.service(),
                load.millis(),
                load.requests(),
                load.concurrency(),
                load.queued(),
                load.waiting());
    }

    boolean missing(long now) {
        return readAt < now - MeasuredLoad.LATE_MILLIS;
    }
}
