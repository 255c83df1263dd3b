package io.stoker.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.GatewayUpdate;
import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.api.service.RoutingTable;
import io.stoker.client.wire.Transport;
import io.stoker.server.http.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Controllers over the HTTP API. Its timeouts are shorter than those of `ServerClient`: a new
/// leader waits only seconds for reports before it ends a drain.
public final class RemoteControlPlane implements ControlPlane {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int MAX_REPLY_BYTES = 64 << 20;

    private final Map<URI, Optional<String>> tokens;
    private final List<URI> given;
    private volatile List<URI> servers;
    private final Transport transport;
    private volatile int current;

    /// @param tokens the controllers, each with the gateway's own token
    public RemoteControlPlane(Map<URI, Optional<String>> tokens, Transport transport) {
        this.tokens = Map.copyOf(tokens);
        this.given = List.copyOf(tokens.keySet());
        this.servers = given;
        this.transport = transport;
    }

    /// {@return `HOST:PORT` of each controller's API}
    public List<String> controllers() throws IOException {
        return Json.read(
                        call("GET", "/api/v1/controllers", new byte[0], Optional.empty()),
                        JsonNode.class)
                .path("items")
                .valueStream()
                .map(one -> one.at("/spec/http").asText())
                .filter(http -> !http.isEmpty())
                .toList();
    }

    /// Also calls these controllers, with the scheme and token of the first that was given.
    ///
    /// @param controllers `HOST:PORT` each
    public void learn(List<String> controllers) {
        String scheme = given.getFirst().getScheme();
        servers =
                Stream.concat(
                                given.stream(),
                                controllers.stream().map(http -> URI.create(scheme + "://" + http)))
                        .distinct()
                        .toList();
    }

    @Override
    public RoutingTable poll(String knownVersion) throws IOException {
        return Json.read(
                call(
                        "GET",
                        "/api/v1/routing/table?known=" + knownVersion,
                        new byte[0],
                        Optional.empty()),
                RoutingTable.class);
    }

    @Override
    public void report(String gateway, GatewayUpdate update) throws IOException {
        call("PUT", "/api/v1/gateways/" + gateway, Json.bytes(update), Optional.empty());
    }

    @Override
    public GatewayCaller identify(String token) throws IOException {
        return Json.read(
                call("POST", "/api/v1/routing/caller", new byte[0], Optional.of(token)),
                GatewayCaller.class);
    }

    @Override
    public KeyBudgets count(String gateway, GatewayUsage batch) throws IOException {
        return Json.read(
                call(
                        "POST",
                        "/api/v1/gateways/" + gateway + "/usage",
                        Json.bytes(batch),
                        Optional.empty()),
                KeyBudgets.class);
    }

    private String call(String method, String path, byte[] body, Optional<String> callerToken)
            throws IOException {
        int first = current;
        List<URI> known = servers;
        for (int tried = 0; ; tried++) {
            int index = (first + tried) % known.size();
            URI server = known.get(index);
            Map<String, String> headers = new LinkedHashMap<>();
            headers.put("Content-Type", "application/json");
            headers.put(GatewayCaller.KEYS_HEADER, "1");
            callerToken
                    .or(() ->
                            tokens.getOrDefault(
                                    tokens.containsKey(server) ? server : given.getFirst(),
                                    Optional.empty()))
                    .ifPresent(token -> headers.put("Authorization", "Bearer " + token));
            var request =
                    new Transport.Request(
                            method, path, headers, body, TIMEOUT_MILLIS, TIMEOUT_MILLIS);
            try (Transport.Answer answer = transport.send(server, request)) {
                String text = text(answer);
                if (tried > 0) {
                    current = index;
                }
                return text;
            } catch (IOException away) {
                if (tried + 1 == known.size()) {
                    throw new IOException(server + ": " + away.getMessage(), away);
                }
            }
        }
    }

    private static String text(Transport.Answer answer) throws IOException {
        String text = new String(answer.body().readNBytes(MAX_REPLY_BYTES), StandardCharsets.UTF_8);
        if (answer.status() < 300) {
            return text;
        }
        JsonNode problem = Json.read(text, JsonNode.class);
        String detail = problem.path("detail").asText("status " + answer.status());
        if (answer.status() == 401 || answer.status() == 403) {
            throw new GatewayError(
                    answer.status(), problem.path("code").asText("invalid_token"), detail);
        }
        throw new IOException(detail);
    }
}
