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

/// Controllers over the HTTP API. Its timeouts are shorter than those of `ServerClient`: a new
/// leader waits only seconds for reports before it ends a drain.
public final class RemoteControlPlane implements ControlPlane {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int MAX_REPLY_BYTES = 64 << 20;

    private final Map<URI, Optional<String>> tokens;
    private final List<URI> servers;
    private final Transport transport;
    private volatile int current;

    /// @param tokens the controllers, each with the gateway's own token
    public RemoteControlPlane(Map<URI, Optional<String>> tokens, Transport transport) {
        this.tokens = Map.copyOf(tokens);
        this.servers = List.copyOf(tokens.keySet());
        this.transport = transport;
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
        for (int tried = 0; ; tried++) {
            int index = (first + tried) % servers.size();
            URI server = servers.get(index);
            Map<String, String> headers = new LinkedHashMap<>();
            headers.put("Content-Type", "application/json");
            headers.put(GatewayCaller.KEYS_HEADER, "1");
            callerToken
                    .or(() -> tokens.getOrDefault(server, Optional.empty()))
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
                if (tried + 1 == servers.size()) {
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
