package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.service.RoutingOptions;
import io.stoker.api.service.RoutingTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ProxyRulesTest {
    private static final String PAGE = "https://app.example";

    @AutoClose private final GatewayRig rig;

    ProxyRulesTest() throws IOException {
        rig = GatewayRig.open();
    }

    @Test
    void urlsOfTheReplicaLeadThroughTheGateway() throws Exception {
        ScriptedReplica replica =
                rig.replica(request ->
                        request.write(
                                "HTTP/1.1 307 X\r\n"
                                        + request.body()
                                        + "\r\nContent-Length: 0\r\n\r\n"));
        rig.serve("web", replica);

        Map.of(
                        "Location: OWN/docs?a=1",
                        "/s/web/docs?a=1",
                        "Location: OWN",
                        "/s/web/",
                        "Location: /login",
                        "/s/web/login",
                        "Location: /s/web/a",
                        "/s/web/a",
                        "Location: next",
                        "next",
                        "Location: https://other.example:1/a",
                        "https://other.example:1/a",
                        "Content-Location: OWN/a",
                        "/s/web/a",
                        "Refresh: 0; url=OWN/a",
                        "0; url=/s/web/a",
                        "Link: <OWN/a>; rel=next, </b>",
                        "</s/web/a>; rel=next, </s/web/b>")
                .forEach((line, mapped) ->
                        assertThat(
                                        rig.call(
                                                        "/s/web/",
                                                        line.replace(
                                                                "OWN",
                                                                "http://" + replica.address()))
                                                .headers()
                                                .firstValue(line.split(":", 2)[0]))
                                .hasValue(mapped));
    }

    @Test
    void onlyATrustedProxyNamesTheCaller() throws Exception {
        ScriptedReplica replica = rig.answering(200, "");
        rig.serve("web", replica);
        String request =
                "GET /s/web/ HTTP/1.1\r\nHost: localhost\r\nConnection: X-One\r\nConnection: x-two\r\nX-One: 1\r\nX-Two: 2\r\nVia: 1.1 lb\r\nX-Forwarded-For: 192.0.2.1\r\nX-Forwarded-Proto: https\r\n\r\n";

        try (Socket direct = rig.raw(request);
                Socket proxy =
                        new Socket(
                                "127.0.0.1",
                                direct.getPort(),
                                InetAddress.ofLiteral("127.0.1.2"),
                                0)) {
            assertThat(replica.seen.take().head())
                    .contains("Via: 1.1 lb, 1.1 stoker")
                    .doesNotContain("X-One", "X-Two", "192.0.2.1", "https");
            proxy.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            assertThat(replica.seen.take().head())
                    .contains("For: 192.0.2.1, 127.0.1.2", "Proto: https");
        }
    }

    @Test
    void onlyAllowedPathsReachTheEngineWithItsKey() throws Exception {
        ScriptedReplica replica = rig.answering(200, "");
        rig.serve(
                "chat",
                rules -> {
                    rules.options =
                            new RoutingOptions(
                                    0,
                                    List.of("/v1/chat/*", "GET /props"),
                                    List.of(),
                                    "",
                                    false,
                                    true,
                                    false);
                    rules.target =
                            one ->
                                    new RoutingTable.Target(
                                            one.epoch(),
                                            one.job(),
                                            one.address(),
                                            null,
                                            null,
                                            "own",
                                            null);
                },
                replica);
        String body = "{\"model\":\"chat\"}";

        for (String path :
                List.of(
                        "/s/chat",
                        "/s/chat/props",
                        "/s/chat/pause?/v1/chat/",
                        "/v1/load_lora_adapter",
                        "/tokenize")) {
            assertThat(rig.call(path, body).body()).contains("path_not_allowed");
        }
        rig.call("/s/chat/props?a", "");
        rig.call("/v1/chat/completions", body, "Authorization", "Bearer other");
        assertThat(replica.seen)
                .hasSize(2)
                .allMatch(one -> one.head().contains("Authorization: Bearer own\r\n"));
    }

    @Test
    void aPageReachesOnlyTheServicesThatAllowIt() throws Exception {
        rig.serve(
                "open",
                rules ->
                        rules.options =
                                new RoutingOptions(
                                        0, List.of(), List.of(PAGE), "", false, true, false),
                rig.answering(200, ""));
        rig.serve("closed", rig.answering(200, ""));

        try (Socket page =
                rig.raw(
                        "OPTIONS /v1/completions HTTP/1.1\r\nHost: localhost\r\nOrigin: "
                                + PAGE
                                + "\r\nAccess-Control-Request-Method: POST\r\nAccess-Control-Request-Headers: authorization\r\n\r\n")) {
            assertThat(ScriptedReplica.readUntil(page.getInputStream(), "\r\n\r\n"))
                    .contains(
                            " 204 ", "Origin: " + PAGE, "Methods: POST", "Headers: authorization");
        }
        for (String body : List.of("{\"model\":\"open\"}", "{}")) {
            assertThat(
                            rig.call("/v1/completions", body, "Origin", PAGE)
                                    .headers()
                                    .allValues("Access-Control-Allow-Origin"))
                    .containsExactly(PAGE);
        }
        assertThat(rig.call("/v1/models", "", "Origin", PAGE).body())
                .contains("open")
                .doesNotContain("closed");
        assertThat(
                        List.of(
                                rig.call(
                                        "/v1/completions",
                                        "{\"model\":\"closed\"}",
                                        "Origin",
                                        PAGE),
                                rig.call("/s/closed/", "", "Origin", PAGE),
                                rig.call("/metrics", "", "Origin", PAGE),
                                rig.call("/s/open/", "", "Origin", PAGE + ".org")))
                .allMatch(answer -> answer.statusCode() == 403);
    }
}
