package io.stoker.dist.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.stoker.dist.Shell;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `stoker login` with the answers of RFC 8628 that the Keycloak of the suite `oidc` gives rarely
/// or never.
@Slow
class DeviceLoginIT {
    private static final String PENDING = "400 {'error':'authorization_pending'}";
    private static final String FAILED = "500 {'error':'unknown_error'}";
    private static final String USED =
            "400 {'error':'invalid_grant','error_description':'Device code not valid'}";

    private final Queue<String> answers = new ConcurrentLinkedQueue<>();
    private final AtomicInteger codes = new AtomicInteger();

    @Test
    void waitsThroughAnOutageAndReplacesACodeThatAFailureUsedUp(@TempDir Path folder)
            throws Exception {
        HttpServer issuer =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()),
                        0);
        String url = "http://127.0.0.1:" + issuer.getAddress().getPort();
        serve(
                issuer,
                "/.well-known/",
                () ->
                        "200 {'device_authorization_endpoint':'%s/device','token_endpoint':'%1$s/token','jwks_uri':'%1$s/keys'}"
                                .formatted(url));
        serve(issuer, "/keys", () -> "200 {'keys':[{'kty':'oct','k':'AA'}]}");
        serve(
                issuer,
                "/device",
                () ->
                        "200 {'device_code':'d','user_code':'CODE-%d','verification_uri':'https://login.example.org','expires_in':600,'interval':1}"
                                .formatted(codes.incrementAndGet()));
        serve(issuer, "/token", () -> Objects.requireNonNullElse(answers.poll(), USED));
        issuer.start();
        Files.writeString(folder.resolve("oidc.yaml"), "oidc: {issuer: '%s'}".formatted(url));
        try (var controller = LiveProcess.start("controller", folder, "--config", "oidc.yaml")) {
            Shell user = new Shell(Files.createDirectory(folder.resolve("ada")));
            Supplier<Shell.Ran> login = () -> user.run("login", controller.url());

            assertThat(refusal(login, FAILED, USED, FAILED, "400 {'error':'access_denied'}"))
                    .containsSubsequence("CODE-1", "unknown_error", "CODE-2", "denied")
                    .doesNotContain("CODE-3");
            assertThat(refusal(login, FAILED, USED, FAILED, USED, FAILED, USED))
                    .containsSubsequence("CODE-3", "error: ", "unknown_error")
                    .doesNotContain("CODE-4", "Device code not valid");
            assertThat(refusal(login, FAILED, PENDING, USED))
                    .contains("Device code not valid")
                    .doesNotContain("CODE-2");
            assertThat(refusal(login, "400 {'error':'not_allowed'}"))
                    .contains("not_allowed", "oidc.scopes")
                    .doesNotContain("CODE-2");
            assertThat(
                            refusal(
                                    login,
                                    PENDING,
                                    "400 <h1>Bad gateway",
                                    "400 {'error':'slow_down'}",
                                    "400 {'error':'expired_token'}"))
                    .contains(
                            "https://login.example.org",
                            "CODE-1",
                            "the code expired",
                            "stoker login");

            issuer.stop(0);
            assertThat(login.get().err()).contains(url, "does not answer");
            String token = controller.shell().run("token", "show").out();
            assertThat(user.typing(token).run("login", controller.url()).out())
                    .as("tokens need no issuer")
                    .contains("Signed in");
        } finally {
            issuer.stop(0);
        }
    }

    private String refusal(Supplier<Shell.Ran> login, String... replies) {
        codes.set(0);
        answers.addAll(List.of(replies));
        Shell.Ran ran = login.get();
        assertThat(ran.code()).isNotZero();
        assertThat(answers).as(ran.err()).isEmpty();
        return ran.err();
    }

    private static void serve(HttpServer issuer, String path, Supplier<String> statusAndBody) {
        issuer.createContext(
                path,
                exchange -> {
                    String[] reply = statusAndBody.get().split(" ", 2);
                    byte[] body = reply[1].replace('\'', '"').getBytes(UTF_8);
                    exchange.sendResponseHeaders(Integer.parseInt(reply[0]), body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
    }
}
