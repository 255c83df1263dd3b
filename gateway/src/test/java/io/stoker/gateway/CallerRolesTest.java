package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.KeyBudgets;
import io.stoker.api.service.RoutingOptions;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What each role reaches of a service that belongs to ada.
@Timeout(60)
final class CallerRolesTest {
    private static final List<String> CALLERS =
            List.of("ada submitter", "olga operator", "bo submitter", "ada viewer");

    @AutoClose private final GatewayRig rig = new GatewayRig(false, Duration.ofMinutes(1));
    private final ScriptedReplica replica = rig.answering(200, "{}");

    CallerRolesTest() throws IOException {
        CALLERS.forEach(caller -> {
            String[] words = caller.split(" ");
            rig.tokens.put(
                    token(caller),
                    new GatewayCaller(words[0], words[1], List.of(), "", 0, 0, null));
        });
    }

    private static String token(String caller) {
        return caller.replace(' ', '-');
    }

    private void serve(String... paths) throws InterruptedException {
        rig.serve(
                "chat",
                rules -> {
                    rules.owner = "ada";
                    rules.models = List.of("a", "b");
                    rules.options =
                            new RoutingOptions(
                                    0, List.of(paths), List.of(), "", false, true, false);
                },
                replica);
    }

    private Stream<Integer> statuses(String path, String body) {
        return CALLERS.stream()
                .map(caller ->
                        rig.call(path, body, "Authorization", "Bearer " + token(caller))
                                .statusCode());
    }

    private int webSocketStatus(String target, String token) {
        try (Socket socket =
                rig.raw(
                        "GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nAuthorization: Bearer %s\r\n\r\n"
                                .formatted(target, token))) {
            return Integer.parseInt(
                    ScriptedReplica.readUntil(socket.getInputStream(), "\r\n").split(" ")[1]);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    @Test
    void othersReachOnlyInferenceAndViewersOnlyMetrics() throws Exception {
        serve();
        String body = "{\"model\":\"a\"}";

        for (String path : List.of("/v1/chat/completions", "/s/chat/v1/embeddings", "/tokenize")) {
            assertThat(statuses(path, body)).as(path).containsExactly(200, 200, 200, 403);
        }
        for (String path :
                List.of(
                        "/v1/unload_lora_adapter",
                        "/s/chat/v1/unload_lora_adapter",
                        "/s/chat/%70ause",
                        "/s/chat")) {
            assertThat(statuses(path, body)).as(path).containsExactly(200, 200, 403, 403);
        }
        assertThat(statuses("/s/chat/metrics", "")).containsExactly(200, 200, 403, 403);
        assertThat(statuses("/s/chat/v1/models", "")).containsExactly(200, 200, 200, 403);
        assertThat(statuses("/v1/models", "")).containsExactly(200, 200, 200, 403);
        assertThat(statuses("/metrics", "")).containsOnly(200);
        assertThat(CALLERS.stream().map(one -> webSocketStatus("/s/chat/control", token(one))))
                .containsExactly(200, 200, 403, 403);
        assertThat(CALLERS.stream().map(one -> webSocketStatus("/v1/realtime?model=a", token(one))))
                .containsExactly(200, 200, 200, 403);
    }

    @Test
    void listedPathsAreOpenToAllButViewers() throws Exception {
        serve("/app/*");

        assertThat(statuses("/s/chat/app/page", "")).containsExactly(200, 200, 200, 403);
        assertThat(statuses("/s/chat/pause", "{}")).containsOnly(403);
    }

    @Test
    void onlyAKeyForTheWholeServiceOpensAWebSocket() throws Exception {
        for (String model : List.of("a", "chat")) {
            var scope =
                    new GatewayCaller.Scope(
                            Map.of(model, "ada"),
                            0,
                            0,
                            0,
                            "TOTAL",
                            new KeyBudgets.Spent(model, 0, 0));
            rig.tokens.put(
                    "for-" + model,
                    new GatewayCaller("bo", "viewer", List.of(), model, 0, 0, scope));
        }
        serve();

        for (String target : List.of("/v1/realtime?model=a", "/s/chat/v1/responses/x?model=a")) {
            assertThat(webSocketStatus(target, "for-a")).as(target).isEqualTo(403);
            assertThat(webSocketStatus(target, "for-chat")).as(target).isEqualTo(200);
        }
    }
}
