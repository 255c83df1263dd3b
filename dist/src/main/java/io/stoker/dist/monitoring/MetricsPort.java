package io.stoker.dist.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.server.listener.Exchange;
import io.stoker.server.listener.HttpLimits;
import io.stoker.server.listener.HttpListener;
import io.stoker.server.metrics.Metrics;
import io.stoker.trust.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// Where an agent serves `/metrics`. An agent cannot check the cluster's tokens, so scrapers send a
/// token that opens nothing else.
///
/// @param tls with the node's certificate; empty on loopback
public record MetricsPort(Address address, Optional<SSLContext> tls, Optional<String> token) {

    private static final int MAX_TOKEN_BYTES = 1_024;

    /// {@return the port that the settings ask for, not open yet; empty when it is off}
    ///
    /// @throws CliFailure if other machines could read it without TLS or without a token
    public static Optional<MetricsPort> of(Settings settings, Optional<Credentials> credentials) {
        if (List.of("", "off").contains(settings.text(Setting.NODE_METRICS))) {
            return Optional.empty();
        }
        Address address = settings.address(Setting.NODE_METRICS);
        Optional<String> token = token(settings);
        if (address.loopback()) {
            return Optional.of(new MetricsPort(address, Optional.empty(), token));
        }
        if (token.isEmpty() || credentials.isEmpty()) {
            throw CliFailure.usage(
                    "nodeMetrics (%s): other machines can reach %s, so it needs %s.%n  %s, or use 127.0.0.1."
                            .formatted(
                                    settings.value(Setting.NODE_METRICS).origin(),
                                    address,
                                    token.isEmpty() ? "a token" : "this node's certificate",
                                    token.isEmpty()
                                            ? "Name a file with --node-metrics-token"
                                            : "Join the cluster with `stoker certs join`"));
        }
        try {
            return Optional.of(
                    new MetricsPort(
                            address,
                            Optional.of(credentials.get().context(Optional.empty())),
                            token));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java has no TLS", missing);
        }
    }

    private static Optional<String> token(Settings settings) {
        String file = settings.text(Setting.NODE_METRICS_TOKEN);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String found = "something else";
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            String token = new String(in.readNBytes(2 * MAX_TOKEN_BYTES), UTF_8).strip();
            if (token.matches("[!-~]{16," + MAX_TOKEN_BYTES + "}")) {
                return Optional.of(token);
            }
        } catch (IOException unreadable) {
            found = "no readable file";
        }
        throw CliFailure.usage(
                "nodeMetricsToken (%s): expected 16 to %d ASCII characters without spaces in %s, found %s.%n  Make one with `openssl rand -hex 32`."
                        .formatted(
                                settings.value(Setting.NODE_METRICS_TOKEN).origin(),
                                MAX_TOKEN_BYTES,
                                file,
                                found));
    }

    /// {@return the open port}
    public HttpListener open(PrometheusRegistry registry) {
        try {
            return HttpListener.open(
                    address.socketAddress(),
                    tls,
                    HttpLimits.DEFAULT,
                    exchange -> answer(exchange, registry));
        } catch (IOException taken) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "nodeMetrics: %s cannot be used (%s); choose another with --node-metrics HOST:PORT"
                            .formatted(address, taken.getMessage()));
        }
    }

    private void answer(Exchange exchange, PrometheusRegistry registry) throws IOException {
        if (exchange.violation().isPresent()) {
            refuse(exchange, 400, Map.of(), exchange.violation().get());
        } else if (!allowed(exchange)) {
            refuse(
                    exchange,
                    401,
                    Map.of("WWW-Authenticate", "Bearer"),
                    "expected the token of nodeMetricsToken, or without one a Host on loopback");
        } else if (!exchange.path().equals("/metrics")) {
            refuse(exchange, 404, Map.of(), "expected /metrics");
        } else if (!List.of("GET", "HEAD").contains(exchange.method())) {
            refuse(exchange, 405, Map.of("Allow", "GET, HEAD"), "expected GET");
        } else {
            Metrics.Page page =
                    Metrics.page(exchange.header("accept").orElse(""), registry.scrape());
            exchange.send(200, Map.of("Content-Type", page.contentType()), page.body());
        }
    }

    /// Without a token, the name keeps out web pages whose own name resolves to loopback.
    private boolean allowed(Exchange exchange) {
        if (token.isEmpty()) {
            return exchange.header("host")
                    .orElse("")
                    .matches("(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");
        }
        return MessageDigest.isEqual(
                exchange.header("authorization").orElse("").getBytes(UTF_8),
                ("Bearer " + token.get()).getBytes(UTF_8));
    }

    private static void refuse(Exchange exchange, int status, Map<String, String> more, String why)
            throws IOException {
        Map<String, String> headers = new HashMap<>(more);
        headers.put("Content-Type", "text/plain; charset=utf-8");
        exchange.send(status, headers, (why + "\n").getBytes(UTF_8));
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
