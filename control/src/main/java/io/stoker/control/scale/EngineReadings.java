package io.stoker.control.scale;

import io.stoker.control.service.GatewayReport.Load;
import java.util.TreeMap;

/// Each gateway reads the engine's metric from all replicas, so only one gateway's reading counts.
/// Of that, only the share of live requests counts, because an engine cannot tell them from
/// background ones.
final class EngineReadings {
    /// Above the age of a reading.
    private static final long BACKGROUND_MILLIS = 10_000;

    private record Heard(long at, Load load) {}

    private final TreeMap<String, Heard> gateways = new TreeMap<>();
    private final MovingMaximum background = new MovingMaximum(BACKGROUND_MILLIS);
    private String source = "";
    private long readAt = Long.MIN_VALUE;

    /// {@return the load, without the metric if another gateway supplies it}
    Load counted(long now, String gateway, Load load) {
        if (load.engineMetric() < 0) {
            return load;
        }
        gateways.put(gateway, new Heard(now, load));
        if (gateway.equals(source) || missing(now)) {
            source = gateway;
            readAt = now;
            return load.withEngineMetric(load.engineMetric() * liveShare(now));
        }
        return load.withEngineMetric(Load.NO_METRIC);
    }

    private double liveShare(long now) {
        gateways.values().removeIf(one -> now - one.at() > MeasuredLoad.LATE_MILLIS);
        double live = gateways.values().stream().mapToDouble(one -> one.load().concurrency()).sum();
        double others =
                background.add(
                        now,
                        gateways.values().stream()
                                .mapToDouble(one -> one.load().background())
                                .sum());
        return others == 0 ? 1 : live / (live + others);
    }

    boolean missing(long now) {
        return readAt < now - MeasuredLoad.LATE_MILLIS;
    }
}
