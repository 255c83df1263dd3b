package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.server.port.Controller;
import io.stoker.trust.Credentials;
import java.security.cert.X509Certificate;
import java.util.Optional;

/// When the controller's certificates and the next token expire.
final class ExpiryMetrics {

    /// Tokens that were made for a shorter time, such as sessions, are meant to expire.
    private static final long MIN_TOKEN_MILLIS = 14 * 86_400_000L;

    private volatile Optional<Credentials> credentials = Optional.empty();

    ExpiryMetrics(PrometheusRegistry registry, Controller controller) {
        GaugeWithCallback.builder()
                .name("stoker_expiry_timestamp_seconds")
                .help(
                        "When the authority, this controller's certificate, and the next token that was made for over 14 days expire")
                .labelNames("kind")
                .callback(gauge -> {
                    gauge.call(
                            controller.views().access().tokens().values().stream()
                                    .filter(token ->
                                            token.expiresAt() - token.createdAt() > MIN_TOKEN_MILLIS
                                                    && !token.expired(controller.now()))
                                    .mapToDouble(token -> token.expiresAt() / 1_000.0)
                                    .min()
                                    .orElse(Double.POSITIVE_INFINITY),
                            "token");
                    credentials.ifPresent(own -> {
                        gauge.call(seconds(own.certificate()), "controller");
                        gauge.call(seconds(own.trust().authorities().getFirst()), "authority");
                    });
                })
                .register(registry);
    }

    void watch(Credentials own) {
        credentials = Optional.of(own);
    }

    private static long seconds(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().getEpochSecond();
    }
}
