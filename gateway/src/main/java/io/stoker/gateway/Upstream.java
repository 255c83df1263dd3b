package io.stoker.gateway;

import io.stoker.api.service.RoutingOptions;
import io.stoker.api.service.RoutingTable;
import io.stoker.control.route.BreakerState;
import io.stoker.control.route.Demand;
import io.stoker.control.route.Refusal;
import io.stoker.control.route.Result;
import io.stoker.control.route.ServiceRouter;
import io.stoker.control.route.Targets;
import io.stoker.control.route.Ticket;
import io.stoker.control.service.GatewayReport;
import io.stoker.gateway.engine.EngineClient;
import io.stoker.gateway.engine.EngineGauge;
import io.stoker.gateway.engine.ModelCatalog;
import io.stoker.model.route.RouteOptions;
import io.stoker.model.route.RouteRules;
import io.vertx.core.net.SocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// One service: runs its [ServiceRouter] on the real clock. Belongs to the event loop.
final class Upstream implements ServiceRouter.Listener<Call> {
    private final EventLoop loop;
    private final GatewayMetrics metrics;
    private final Runnable reportNow;
    private final ServiceRouter<Call> router;
    private RoutingTable.Entry entry;
    private RouteRules rules;
    private final ModelCatalog catalog;
    private final EngineGauge gauge = new EngineGauge();
    private final Map<Long, EngineClient> engines = new HashMap<>();

    /// The replicas that still run, ready or not.
    private final Set<Long> running = new HashSet<>();

    /// Replicas up to this epoch belong to a deleted service of this name, of which no table tells.
    private long deletedEpoch;

    private boolean deleted;
    private boolean reported;
    private long timer;
    private long timerAt = Long.MAX_VALUE;

    Upstream(
            RoutingTable.Entry entry,
            EventLoop loop,
            GatewayMetrics metrics,
            Runnable reportNow,
            Runnable modelsChanged) {
        this.entry = entry;
        this.rules = rules(entry.rules());
        this.loop = loop;
        this.metrics = metrics;
        this.reportNow = reportNow;
        this.router =
                new ServiceRouter<>(EventLoop.now(), entry.name(), rules, System.nanoTime(), this);
        this.catalog =
                new ModelCatalog(
                        entry.name(),
                        loop::after,
                        () -> {
                            modelsChanged.run();
                            if (!deleted) {
                                router.update(EventLoop.now(), rules, targets());
                                settle();
                            }
                        });
    }

    private static RouteRules rules(RoutingTable.Rules rules) {
        return new RouteRules(
                // A newer controller may know another balance.
                Stream.of(RouteRules.Balance.values())
                        .filter(one -> one.name().equals(rules.balance()))
                        .findFirst()
                        .orElse(RouteRules.Balance.LEAST_LOAD),
                rules.retries(),
                rules.rateLimit(),
                rules.tokenRateLimit(),
                rules.maxConcurrency(),
                rules.queueSize(),
                rules.queueTimeoutMillis(),
                rules.firstByteTimeoutMillis(),
                rules.idleTimeoutMillis(),
                rules.maxBodyBytes(),
                rules.models(),
                rules.options() instanceof RoutingOptions more
                        ? new RouteOptions(
                                more.burst(),
                                more.paths(),
                                more.origins(),
                                more.sessionHeader(),
                                more.discoverModels(),
                                more.streamUsage(),
                                more.repeatsAll())
                        : new RouteOptions(0, List.of(), List.of(), "", false, false, false));
    }

    String name() {
        return entry.name();
    }

    String owner() {
        return Objects.requireNonNullElse(entry.owner(), "");
    }

    String queue() {
        return entry.queue();
    }

    long createdAt() {
        return entry.createdAt();
    }

    RouteRules rules() {
        return rules;
    }

    ModelCatalog catalog() {
        return catalog;
    }

    boolean isReady(long epoch) {
        return engines.containsKey(epoch);
    }

    /// An older controller does not say which replicas still run.
    boolean isGone(long epoch) {
        return entry.running() != null && epoch > deletedEpoch && !running.contains(epoch);
    }

    /// @param origin of another site's page; empty for none
    boolean allowsOrigin(String origin) {
        return origin.isEmpty() || !deleted && rules.options().allowsOrigin(origin);
    }

    boolean deleted() {
        return deleted;
    }

    ServiceRouter<Call> router() {
        return router;
    }

    void update(RoutingTable.Entry next, Map<Long, SocketAddress> resolved) {
        entry = next;
        running.clear();
        next.targets().forEach(target -> running.add(target.epoch()));
        running.addAll(Objects.requireNonNullElse(next.running(), List.of()));
        rules = rules(next.rules());

        engines.clear();
        for (RoutingTable.Target target : next.targets()) {
            if (resolved.get(target.epoch()) instanceof SocketAddress address) {
                engines.put(
                        target.epoch(),
                        new EngineClient(loop.client(), address, target.engineKey()));
            }
        }
        deleted = false;
        catalog.update(next, engines, rules.options().discoverModels());
        router.update(EventLoop.now(), rules, targets());
        settle();
    }

    private Targets targets() {
        SortedMap<Long, Integer> revisions = new TreeMap<>();
        for (RoutingTable.Target target : entry.targets()) {
            if (isReady(target.epoch())) {
                revisions.put(target.epoch(), Objects.requireNonNullElse(target.revision(), 1));
            }
        }
        RoutingTable.Traffic traffic =
                Objects.requireNonNullElse(entry.traffic(), new RoutingTable.Traffic(0, 0));
        return new Targets(
                revisions,
                traffic.canaryRevision(),
                traffic.percent(),
                entry.scaling() instanceof RoutingTable.Scaling scaling
                        ? new Targets.Growth(
                                scaling.starting(),
                                scaling.max(),
                                scaling.concurrency(),
                                (int) revisions.keySet().stream().filter(catalog::isUnread).count())
                        : Targets.Growth.NONE);
    }

    void delete() {
        deleted = true;
        deletedEpoch = running.stream().reduce(deletedEpoch, Math::max);
        router.delete(EventLoop.now());
        engines.clear();
        catalog.update(entry, engines, false);
        settle();
    }

    Ticket<Call> arrive(Call call, Demand demand) {
        Ticket<Call> ticket = router.arrive(EventLoop.now(), call, demand);
        settle();
        return ticket;
    }

    void begun(Ticket<Call> ticket) {
        router.begun(EventLoop.now(), ticket);
        settle();
    }

    void finish(Ticket<Call> ticket, Result result) {
        router.finish(EventLoop.now(), ticket, result);
        settle();
    }

    boolean retry(Ticket<Call> ticket, Result result) {
        boolean again = router.retry(EventLoop.now(), ticket, result);
        if (again) {
            metrics.retried(name(), result);
            settle();
        }
        return again;
    }

    @Override
    public void send(Ticket<Call> ticket, long epoch) {
        Forward forward =
                new Forward(this, ticket, epoch, Objects.requireNonNull(engines.get(epoch)));
        ticket.request().forwardedBy(forward);
        ticket.request().guarded(forward::start);
    }

    @Override
    public void refuse(Ticket<Call> ticket, Refusal reason, long retryAfterMillis) {
        ticket.request().fail(GatewayError.of(reason, retryAfterMillis, name(), rules));
    }

    private void settle() {
        if (router.urgent() && !reported) {
            reported = true;
            reportNow.run();
        }
        long at = router.wakeAt();
        if (at < timerAt) {
            if (timerAt != Long.MAX_VALUE) {
                loop.cancel(timer);
            }
            timerAt = at;
            timer =
                    loop.after(
                            at - EventLoop.now(),
                            () -> {
                                timerAt = Long.MAX_VALUE;
                                router.wake(EventLoop.now());
                                settle();
                            });
        }
    }

    /// {@return its numbers at the time of a report}
    GatewayMetrics.Gauges gauges() {
        long now = EventLoop.now();
        if (entry.scaling() instanceof RoutingTable.Scaling scaling
                && !scaling.metric().isEmpty()) {
            router.measured(
                    now,
                    gauge.sum(now, engines, scaling.metric(), scaling.metricPath()),
                    Objects.requireNonNullElse(scaling.metricTarget(), 0.0));
        } else {
            router.measured(now, GatewayReport.Load.NO_METRIC, 0);
        }
        settle();
        reported = false;
        Map<Long, Long> jobs = new HashMap<>();
        entry.targets().forEach(target -> jobs.put(target.epoch(), target.job()));
        Map<Long, BreakerState> breakers = new HashMap<>();
        router.replicas(EventLoop.now())
                .forEach(one -> breakers.put(jobs.getOrDefault(one.epoch(), 0L), one.breaker()));
        return new GatewayMetrics.Gauges(name(), router.open(), router.waiting(), breakers);
    }
}
