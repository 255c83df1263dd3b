package io.stoker.gateway;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.control.route.BreakerState;
import io.stoker.control.route.Result;
import io.stoker.model.key.TokenCount;
import io.stoker.server.metrics.Metrics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A gateway's metrics. The event loop writes them, and any thread may read them.
final class GatewayMetrics {
    /// @param breakers by the job of each replica
    record Gauges(String service, int open, int waiting, Map<Long, BreakerState> breakers) {}

    private final PrometheusRegistry registry;
    private final Counter requests;
    private final Counter retries;
    private final Counter retryCauses;
    private final Counter cuts;
    private final Counter tokens;
    private final Histogram firstToken;
    private final Histogram duration;
    private volatile List<Gauges> gauges = List.of();
    private volatile boolean connected;

    GatewayMetrics(PrometheusRegistry registry) {
        this.registry = registry;
        requests =
                counter(
                        "stoker_gateway_requests_total",
                        "Requests by status, or by that of an error within the answer; 499 if the caller left before any answer",
                        "service",
                        "code");
        retries = counter("stoker_gateway_retries_total", "Further tries of requests", "service");
        retryCauses =
                counter(
                        "stoker_gateway_retry_causes_total",
                        "Further tries by cause: busy, error, failure, unreachable or connect_timeout",
                        "service",
                        "cause");
        cuts =
                counter(
                        "stoker_gateway_broken_streams_total",
                        "Answers that a replica began and did not finish",
                        "service");
        tokens =
                counter(
                        "stoker_gateway_tokens_total",
                        "Tokens by type: prompt or completion",
                        "service",
                        "type");
        firstToken =
                histogram(
                        "stoker_gateway_first_token_seconds",
                        "Time from a request's arrival to the first byte of a successful answer's body");
        duration =
                histogram(
                        "stoker_gateway_request_duration_seconds",
                        "Time from a request's arrival to the end of a successful answer");
        registerGauges();
    }

    private void registerGauges() {
        gauge("stoker_gateway_open_requests", "Requests that are open at replicas", Gauges::open);
        gauge(
                "stoker_gateway_queued_requests",
                "Requests that wait for a replica",
                Gauges::waiting);
        GaugeWithCallback.builder()
                .name("stoker_gateway_breaker_state")
                .help(
                        "1 for the state of each replica's circuit breaker: closed, open or half_open")
                .labelNames("service", "replica", "state")
                .callback(out ->
                        gauges.forEach(one ->
                                one.breakers()
                                        .forEach((job, now) -> {
                                            for (BreakerState state : BreakerState.values()) {
                                                out.call(
                                                        state == now ? 1 : 0,
                                                        one.service(),
                                                        job.toString(),
                                                        state.name().toLowerCase(Locale.ROOT));
                                            }
                                        })))
                .register(registry);
        GaugeWithCallback.builder()
                .name("stoker_gateway_connected")
                .help("1 while the gateway gets its routing table from a controller")
                .callback(out -> out.call(connected ? 1 : 0))
                .register(registry);
    }

    private Counter counter(String name, String help, String... labels) {
        return Counter.builder()
                .name(name)
                .help(help)
                .labelNames(labels)
                .withoutExemplars()
                .register(registry);
    }

    private Histogram histogram(String name, String help) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .labelNames("service")
                .withoutExemplars()
                .classicOnly()
                .classicUpperBounds(
                        .001, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 120, 300)
                .register(registry);
    }

    private void gauge(String name, String help, ToIntFunction<Gauges> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("service")
                .callback(out ->
                        gauges.forEach(one -> out.call(value.applyAsInt(one), one.service())))
                .register(registry);
    }

    /// @param service empty if the request reached none
    void answered(String service, int status) {
        requests.labelValues(service, Integer.toString(status)).inc();
    }

    void firstToken(String service, long nanos) {
        firstToken.labelValues(service).observe(nanos / 1e9);
    }

    void completed(String service, long nanos) {
        duration.labelValues(service).observe(nanos / 1e9);
    }

    void counted(String service, TokenCount count) {
        tokens.labelValues(service, "prompt").inc(count.prompt());
        tokens.labelValues(service, "completion").inc(count.completion());
    }

    void retried(String service, Result cause) {
        retryCauses.labelValues(service, cause.name().toLowerCase(Locale.ROOT)).inc();
        retries.labelValues(service).inc();
    }

    void cut(String service) {
        cuts.labelValues(service).inc();
    }

    void show(List<Gauges> all) {
        gauges = all;
    }

    void connected(boolean value) {
        connected = value;
    }

    void forget(String service) {
        Stream.of(requests, retries, retryCauses, cuts, tokens)
                .forEach(metric -> metric.removeIf(labels -> labels.getFirst().equals(service)));
        firstToken.remove(service);
        duration.remove(service);
    }

    /// {@return the whole registry in the format that an `Accept` header asks for}
    Metrics.Page page(@Nullable String accept) {
        return Metrics.page(accept == null ? "" : accept, registry.scrape());
    }
}
