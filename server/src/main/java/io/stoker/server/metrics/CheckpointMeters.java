package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import io.stoker.protocol.proto.StoreTraffic;
import io.stoker.server.view.Views;
import java.util.Map;
import java.util.function.ToLongFunction;

/// What goes through the nodes' checkpoint stores.
final class CheckpointMeters {

    private static final Map<String, ToLongFunction<StoreTraffic>> WAYS =
            Map.of(
                    "read", StoreTraffic::getRead,
                    "written", StoreTraffic::getWritten,
                    "restored", StoreTraffic::getRestored,
                    "sent", StoreTraffic::getSent,
                    "received", StoreTraffic::getReceived);

    private final Gauge used;
    private final Counter bytes;
    private StoreTraffic seen = StoreTraffic.getDefaultInstance();

    CheckpointMeters(PrometheusRegistry registry) {
        used =
                Gauge.builder()
                        .name("stoker_checkpoint_store_used_bytes")
                        .unit(Unit.BYTES)
                        .help("Disk that kept checkpoints take on connected nodes")
                        .register(registry);
        bytes =
                Counter.builder()
                        .name("stoker_checkpoint_store_bytes_total")
                        .unit(Unit.BYTES)
                        .help(
                                "Checkpoints read and restored, and what was written to disks and sent between nodes for them")
                        .labelNames("way")
                        .register(registry);
    }

    void look(Views views) {
        StoreTraffic now = views.copies().traffic();
        WAYS.forEach((way, value) ->
                bytes.labelValues(way).inc(value.applyAsLong(now) - value.applyAsLong(seen)));
        used.set(now.getUsed());
        seen = now;
    }
}
