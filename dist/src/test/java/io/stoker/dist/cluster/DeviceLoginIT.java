package io.stoker.dist.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.stoker.dist.Shell;
import io.stoker.protocol.net.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `stoker login` with the answers of RFC 8628 that the Keycloak of the suite `oidc` does not give.
class DeviceLoginIT {
    @Test
    void waitsThroughAnOutageAndSaysThatItsCodeExpired(@TempDir Path folder) throws Exception {
        HttpServer issuer =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()),
                        0);
        String url = "http://127.0.0.1:" + issuer.getAddress().getPort();
        Queue<String> answers =
                new ConcurrentLinkedQueue<>(
                        List.of(
                                "{'error':'authorization_pending'}",
                                "<h1>Bad gateway",
                                "{'error':'slow_down'}",
                                "{'error':'expired_token'}"));
        serve(
                issuer,
                "/.well-known/",
                200,
                () ->
                        "{'device_authorization_endpoint':'%s/device','token_endpoint':'%1$s/token'}"
                                .formatted(url));
        serve(
                issuer,
                "/device",
                200,
                () ->
                        "{'device_code':'d','user_code':'WDJB-MJHT','verification_uri':'https://login.example.org','expires_in':600,'interval':1}");
        serve(issuer, "/token", 400, answers::remove);
        issuer.start();
        Files.writeString(folder.resolve("oidc.yaml"), "oidc: {issuer: '%s'}".formatted(url));
        try (var controller = LiveProcess.start("controller", folder, "--config", "oidc.yaml")) {
            Shell user = new Shell(Files.createDirectory(folder.resolve("ada")));

            Shell.Ran login = user.run("login", controller.url());

            assertThat(login.err())
                    .contains(
                            "https://login.example.org",
                            "WDJB-MJHT",
                            "the code expired",
                            "stoker login");
            assertThat(login.code()).isNotZero();
            assertThat(answers).isEmpty();
            issuer.stop(0);
            assertThat(user.run("login", controller.url()).err())
                    .contains(url + "/device does not answer");
            String token = controller.shell().run("token", "show").out();
            assertThat(user.typing(token).run("login", controller.url()).out())
                    .as("tokens need no issuer")
                    .contains("Signed in");
        } finally {
            issuer.stop(0);
        }
    }

    private static void serve(HttpServer issuer, String path, int status, Supplier<String> text) {
        issuer.createContext(
                path,
                exchange -> {
                    byte[] body = text.get().replace('\'', '"').getBytes(UTF_8);
                    exchange.sendResponseHeaders(status, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
    }
}
