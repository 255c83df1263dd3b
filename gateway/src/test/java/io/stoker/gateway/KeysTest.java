package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.KeyBudgets;
import io.stoker.api.service.RoutingOptions;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class KeysTest {
    private static final String CHAT = "/v1/chat/completions";
    private static final String BODY = "{\"model\":\"a\"}";
    private static final String USAGE =
            "{\"choices\":[],\"usage\":{\"prompt_tokens\":6,\"completion_tokens\":4}}";
    private static final String TOKEN = "data: {\"choices\":[{\"text\":\"x\"}]}\n\n";

    private GatewayRig rig;
    private ScriptedReplica replica;

    @BeforeEach
    void start() throws Exception {
        rig = new GatewayRig(false, Duration.ofMinutes(1));
        replica = rig.answering(200, USAGE);
        rig.serve("chat", rules -> rules.models = List.of("a", "b"), replica);
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
    }

    /// The rig's services have the empty owner.
    private void key(String model, String owner, double rate, int maxOpen, long tokens)
            throws InterruptedException {
        var scope =
                new GatewayCaller.Scope(
                        Map.of(model, owner),
                        rate,
                        maxOpen,
                        tokens,
                        "TOTAL",
                        new KeyBudgets.Spent("1", 0, 100));
        rig.change(() ->
                rig.tokens.put(
                        "secret", new GatewayCaller("ada", "viewer", List.of(), "1", 0, 0, scope)));
    }

    private HttpResponse<String> call(String path, String body) {
        return rig.call(path, body, "Authorization", "Bearer secret");
    }

    private List<Integer> threeCalls() {
        return Stream.of(1, 2, 3).map(_ -> call(CHAT, BODY).statusCode()).toList();
    }

    @Test
    void aKeyCallsOnlyItsModelsOnInferencePaths() throws Exception {
        key("a", "", 0, 0, 0);
        for (String path : List.of(CHAT, "/s/chat" + CHAT, "/s/chat/%761/completions")) {
            assertThat(call(path, "{\"model\":\"b\"}").statusCode()).isEqualTo(404);
            for (String body :
                    List.of("{}", "{\"model\":\"a\",\"model\":\"b\"}", "{\"model\":\"a\",")) {
                assertThat(call(path, body).statusCode()).isIn(400, 404);
            }
        }
        assertThat(
                        List.of(
                                "/metrics",
                                "/v1/load_lora_adapter",
                                "/s/chat/pause",
                                "/s/chat/v2/models/b/infer",
                                "/s/chat/%70ause",
                                "/s/chat/v1/completions;x",
                                "/s/chat/v1/completions%3f"))
                .allMatch(path -> call(path, BODY).statusCode() == 403);
        assertThat(replica.seen).isEmpty();
        assertThat(call("/s/chat" + CHAT, BODY).statusCode()).isEqualTo(200);
        assertThat(call("/v1/models", "").body()).contains("\"a\"").doesNotContain("\"b\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "chat"})
    void aKeyOpensOnlyItsAdaptersInAnEnginesOwnFields(String model) throws Exception {
        Map<String, Integer> statuses =
                Map.of(
                        "'lora_path':'a','parameters':{'stop':['b'],'adapter_id':'a'}", 200,
                        "'lora_path':null,'lora':[],'parameters':{'grammar':{'adapter_id':'b'}}",
                                200,
                        "'lora_path':['a',null],'lora':null,'parameters':null", 200,
                        "'lora_path':'b'", 404,
                        "'lora_path':'b','lora_path':'a'", 404,
                        "'lora_path':['a','b']", 404,
                        "'parameters':{'stop':[],'adapter_id':'b'}", 404,
                        "'lora':[{'id':1,'scale':1}]", 403,
                        "'lora_id':'a'", 403);
        key(model, "", 0, 0, 0);
        statuses.forEach((fields, status) -> {
            String body = ("{" + fields + ",'model':'a'}").replace('\'', '"');
            assertThat(
                            Stream.of(CHAT, "/s/chat/generate")
                                    .map(path -> call(path, body).statusCode()))
                    .as(fields)
                    .containsOnly(model.equals("a") ? status : 200);
        });
        assertThat(call(CHAT, "{\"lora_path\":[null").body()).contains("malformed_json");
    }

    @Test
    void aNameThatAnotherUserHasTakenGetsNoPrompts() throws Exception {
        key("chat", "former", 0, 0, 0);
        assertThat(List.of(CHAT, "/s/chat" + CHAT))
                .allMatch(path -> call(path, BODY).statusCode() == 404);
    }

    @Test
    void aKeyForAWholeServiceOpensOnlyTritonsInference() throws Exception {
        key("chat", "", 0, 0, 0);

        assertThat(
                        Stream.of("infer", "versions/2/generate", "trace/setting")
                                .map(path ->
                                        call("/s/chat/v2/models/m/" + path, "{}").statusCode()))
                .containsExactly(200, 200, 403);
    }

    @Test
    void aLowRateAllowsABurst() throws Exception {
        key("a", "", 10 / 3_600.0, 0, 0);
        assertThat(threeCalls()).containsExactly(200, 200, 429);
    }

    @Test
    void aBudgetGoesOnFromTheControllersCountAndStoredResponsesAreFree() throws Exception {
        key("chat", "", 0, 0, 120);
        assertThat(call("/s/chat/v1/responses/resp_1", "").statusCode()).isEqualTo(200);
        assertThat(threeCalls()).containsExactly(200, 200, 429);
    }

    @Test
    void aStreamCountsWithoutShowingItsUsage() throws Exception {
        key("a", "", 0, 0, 101);
        replica.script =
                request -> {
                    request.write(ScriptedReplica.STREAM_HEAD);
                    request.token(TOKEN);
                    request.token("data: " + USAGE + "\n\n");
                    request.token("data: [DONE]\n\n");
                    request.write(ScriptedReplica.STREAM_END);
                };
        assertThat(call(CHAT, "{\"model\":\"a\",\"stream\":true}").body())
                .isEqualTo(TOKEN + "data: [DONE]\n\n");
        assertThat(replica.seen.take().body()).contains("\"include_usage\":true");
        assertThat(call(CHAT, BODY).body()).contains("has used 110 of");
    }

    @Test
    void aCallerWhoLeavesPaysAndFreesItsPlace() throws Exception {
        key("a", "", 0, 1, 101);
        replica.script =
                request -> {
                    request.write(ScriptedReplica.STREAM_HEAD);
                    request.token(TOKEN.repeat(3));
                };
        try (Socket caller =
                rig.raw(
                        "POST %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer secret\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(CHAT, BODY.length(), BODY))) {
            for (int i = 0; i < 3; i++) {
                ScriptedReplica.readUntil(caller.getInputStream(), "}\n\n");
            }
            assertThat(call(CHAT, BODY).body()).contains("maxOpen");
        }
        replica.seen.take().closed().join();
        replica.script = request -> request.answer(200, "{}");
        assertThat(call(CHAT, BODY).body()).contains("has used 107 of");
        assertThat(call("/s/chat/tokenize", BODY).statusCode()).isEqualTo(200);
    }

    @Test
    void aServiceCanKeepItsRequestsUnchanged() throws Exception {
        key("chat", "", 0, 0, 0);
        rig.serve(
                "chat",
                rules ->
                        rules.options =
                                new RoutingOptions(
                                        0, List.of(), List.of(), "", false, false, false),
                replica);
        call("/s/chat" + CHAT, "{\"stream\":true}");
        assertThat(replica.seen.take().body()).doesNotContain("stream_options");
    }

    @Test
    void aBudgetHoldsForWaitingRequestsAndCanBeRaised() throws Exception {
        key("a", "", 0, 0, 120);
        rig.serve("chat", rules -> rules.models = List.of("a"));
        var calls =
                Stream.generate(() -> rig.send(CHAT, BODY, "Authorization", "Bearer secret"))
                        .limit(6)
                        .toList();
        rig.awaitWaiting(6);
        rig.serve(
                "chat",
                rules -> {
                    rules.models = List.of("a");
                    rules.maxConcurrency = 1;
                },
                replica);

        assertThat(calls.stream().map(one -> one.join().statusCode()))
                .containsExactlyInAnyOrder(200, 200, 429, 429, 429, 429);
        assertThat(call(CHAT, BODY).headers().firstValue("x-should-retry")).contains("false");
        key("a", "", 0, 0, 130);
        assertThat(threeCalls()).containsExactly(200, 429, 429);
    }

    @Test
    void tgiCountsInItsHeaders() throws Exception {
        key("a", "", 0, 0, 101);
        replica.script =
                request ->
                        request.write(
                                "HTTP/1.1 200 OK\r\nx-prompt-tokens: 30\r\nx-generated-tokens: 12\r\nContent-Length: 2\r\n\r\n{}");
        call("/generate", BODY);
        assertThat(call("/generate_stream", BODY).body()).contains("has used 142 of");
    }
}
