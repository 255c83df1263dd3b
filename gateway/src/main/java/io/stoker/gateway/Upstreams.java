package io.stoker.gateway;

import io.stoker.api.service.RoutingTable;
import io.stoker.control.route.ServiceRouter;
import io.stoker.control.service.GatewayReport;
import io.stoker.model.RouteRules;
import io.stoker.server.access.Identity;
import io.vertx.core.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/// The services that a gateway knows. Belongs to the event loop.
final class Upstreams {
    private final EventLoop loop;
    private final GatewayMetrics metrics;
    private final Semaphore urgent = new Semaphore(0);

    /// Also holds deleted services until their requests have ended.
    private final SortedMap<String, Upstream> services = new TreeMap<>();

    private final SortedMap<String, Upstream> models = new TreeMap<>();

    private long index;
    private long maxBodyBytes = RouteRules.DEFAULT.maxBodyBytes();

    Upstreams(EventLoop loop, GatewayMetrics metrics) {
        this.loop = loop;
        this.metrics = metrics;
    }

    /// {@return gets a permit when a report should not wait} Safe for any thread.
    Semaphore urgent() {
        return urgent;
    }

    void update(RoutingTable table, Map<Long, SocketAddress> addresses) {
        index = table.index();
        if (!table.changed()) {
            return;
        }
        Set<String> gone = new HashSet<>(services.keySet());
        models.clear();
        for (RoutingTable.Entry entry : table.services()) {
            gone.remove(entry.name());
            Upstream service =
                    services.computeIfAbsent(
                            entry.name(), _ -> new Upstream(entry, loop, metrics, urgent::release));
            service.update(entry, addresses);
            models.put(entry.name(), service);
            entry.rules().models().forEach(model -> models.put(model, service));
        }
        services.values().stream()
                .filter(one -> gone.contains(one.name()))
                .forEach(Upstream::delete);
        maxBodyBytes =
                table.services().stream()
                        .mapToLong(one -> one.rules().maxBodyBytes())
                        .max()
                        .orElse(RouteRules.DEFAULT.maxBodyBytes());
        urgent.release();
    }

    /// {@return the largest body that any service takes}
    long maxBodyBytes() {
        return maxBodyBytes;
    }

    /// A service in a queue that the token does not open looks like none.
    Upstream named(String name, Identity who) {
        Upstream service = services.get(name);
        if (service == null || service.deleted() || !who.uses(service.queue())) {
            throw new GatewayError(
                    404,
                    "unknown_service",
                    "there is no service %s; `stoker services` lists them"
                            .formatted(GatewayError.quoted(name)));
        }
        return service;
    }

    Upstream serving(String model, Identity who) {
        Upstream service = models.get(model);
        if (service != null && who.uses(service.queue())) {
            return service;
        }
        throw new GatewayError(
                404,
                "model_not_found",
                "model: no service has the model %s; GET /v1/models lists them"
                        .formatted(GatewayError.quoted(model)));
    }

    List<String> models(Identity who) {
        return models.entrySet().stream()
                .filter(model -> who.uses(model.getValue().queue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    GatewayReport report(String gateway) {
        for (Upstream service : List.copyOf(services.values())) {
            if (service.deleted() && service.router().open() == 0) {
                services.remove(service.name());
                metrics.forget(service.name());
            }
        }
        metrics.show(services.values().stream().map(Upstream::gauges).toList());
        return ServiceRouter.report(
                EventLoop.now(),
                gateway,
                index,
                services.values().stream().map(Upstream::router).toList());
    }
}
