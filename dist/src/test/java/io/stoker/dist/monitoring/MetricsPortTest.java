package io.stoker.dist.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.listener.HttpListener;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsPortTest {

    private static final String TOKEN = "0123456789abcdef";

    @TempDir Path directory;

    private Optional<MetricsPort> port(String address, String token) throws IOException {
        Settings settings =
                SettingsLoader.builtIn(session()).with(Setting.NODE_METRICS, address, "test");
        if (!token.isEmpty()) {
            settings =
                    settings.with(
                            Setting.NODE_METRICS_TOKEN,
                            Files.writeString(directory.resolve("token"), token).toString(),
                            "test");
        }
        return MetricsPort.of(settings, Optional.empty());
    }

    private HttpListener open(String token) throws IOException {
        PrometheusRegistry registry = new PrometheusRegistry();
        Gauge.builder().name("answer").register(registry).set(42);
        return port("127.0.0.1:" + FreePorts.next(), token).orElseThrow().open(registry);
    }

    private static String ask(HttpListener listener, String request, String host, String token)
            throws IOException {
        try (Socket socket = new Socket("127.0.0.1", listener.port())) {
            socket.getOutputStream()
                    .write(
                            (request
                                            + " HTTP/1.1\r\nHost: "
                                            + host
                                            + "\r\nAuthorization: Bearer "
                                            + token
                                            + "\r\nConnection: close\r\n\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void isOffByDefaultAndNeverOpenToOtherMachinesWithoutTokenAndCertificate() {
        assertThat(MetricsPort.of(SettingsLoader.builtIn(session()), Optional.empty())).isEmpty();
        assertThatThrownBy(() -> port("0.0.0.0:8004", "")).hasMessageContaining("needs a token");
        assertThatThrownBy(() -> port("0.0.0.0:8004", TOKEN))
                .hasMessageContaining("needs this node's certificate");
        for (String bad : List.of("\n", "short", TOKEN + " " + TOKEN, "x".repeat(1_025))) {
            assertThatThrownBy(() -> port("127.0.0.1:8004", bad))
                    .hasMessageContaining("expected 16 to 1024");
        }
    }

    @Test
    void servesMetricsOnlyToTheHolderOfTheToken() throws IOException {
        try (HttpListener listener = open(TOKEN + "\n")) {
            assertThat(ask(listener, "GET /metrics", "n01", TOKEN)).contains(" 200 ", "answer 42");
            assertThat(ask(listener, "GET /metrics", "localhost", TOKEN + "0"))
                    .contains(" 401 ")
                    .doesNotContain("answer");
            assertThat(ask(listener, "GET /", "n01", TOKEN)).contains(" 404 ");
            assertThat(ask(listener, "DELETE /metrics", "n01", TOKEN)).contains(" 405 ");
        }
    }

    @Test
    void withoutATokenServesLoopbackNamesOnly() throws IOException {
        try (HttpListener listener = open("")) {
            assertThat(ask(listener, "GET /metrics", "127.0.0.1:8004", "none"))
                    .contains("answer 42");
            assertThat(ask(listener, "GET /metrics", "localhost.example.org", "none"))
                    .contains(" 401 ");
        }
    }

    private Session session() {
        return new Session(
                System.in,
                System.out,
                System.err,
                Terminal.detect(Map.of(), Map.of()),
                Map.of(),
                Map.of(),
                directory);
    }
}
