package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.RoutingOptions;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class FollowUpsTest {
    private static final String PATH = "/v1/responses";

    @AutoClose private final GatewayRig rig;

    FollowUpsTest() throws Exception {
        rig = gateway();
    }

    private static GatewayRig gateway() throws Exception {
        GatewayRig made = new GatewayRig(false, Duration.ofMinutes(1));
        for (String user : List.of("ada", "bob")) {
            made.tokens.put(
                    "of-" + user, new GatewayCaller(user, "operator", List.of(), user, 0, 0, null));
        }
        made.serve(
                "agent",
                rules ->
                        rules.options =
                                new RoutingOptions(
                                        0, List.of(), List.of(), "X-Chat", false, true, false),
                made.replica(storing("resp_one")),
                made.replica(storing("resp_two")));
        return made;
    }

    /// Streams its answer byte by byte.
    private static ScriptedReplica.Script storing(String id) {
        return request -> {
            String all = request.head() + request.body();
            String answer = "{\"id\": \"" + id + "\",\"text\":\"\\\"id\\\":\\\"resp_text\\\"\"}";
            if (all.contains("stream")) {
                request.write(ScriptedReplica.STREAM_HEAD);
                for (char next : ("data: " + answer + "\n\n").toCharArray()) {
                    request.token("" + next);
                }
                request.write(ScriptedReplica.STREAM_END);
            } else {
                request.answer(all.contains("resp_") && !all.contains(id) ? 404 : 200, answer);
            }
        };
    }

    private String create(String path, String body) {
        String answer = rig.call(path, body, "X-Api-Key", "of-ada").body();
        assertThat(answer).contains("resp_text");
        return answer.split("\"", -1)[3];
    }

    @Test
    void followUpsReachTheirReplicaThroughAnotherGateway() throws Exception {
        try (GatewayRig other = gateway()) {
            for (String id :
                    List.of(
                            create(PATH, "{\"model\":\"agent\"}"),
                            create("/s/agent" + PATH, "{\"stream\":true}"))) {
                Map.of(
                                PATH,
                                "{\"previous_response_id\":\"" + id + "\",\"model\":\"agent\"}",
                                PATH + "/" + id,
                                "",
                                PATH + "/" + id + "/cancel",
                                "{}",
                                "/s/agent" + PATH + "/" + id + "/input_items?limit=1",
                                "")
                        .forEach((path, body) -> {
                            HttpResponse<String> own =
                                    other.call(path, body, "X-Api-Key", "of-ada");
                            assertThat(own.statusCode()).isEqualTo(200);
                            assertThat(own.body()).contains(id);
                            assertThat(other.call(path, body, "X-Api-Key", "of-bob").body())
                                    .contains("response_not_found");
                        });
            }
        }
    }

    @Test
    void aLostOrMistypedResponseIsNotFound() throws Exception {
        String id = create(PATH, "{\"model\":\"agent\"}");
        rig.serve("agent", rig.replica(storing("resp_three")));

        for (String asked :
                List.of(id, id + "AAAA", id.substring(0, 12), "resp_stk_!", "resp_one", "x", "")) {
            assertThat(rig.call(PATH + "/" + asked, "", "Api-Key", "of-ada").statusCode())
                    .as(asked)
                    .isEqualTo(404);
        }
    }

    @Test
    void eachSessionKeepsItsReplica() {
        Set<String> used = new HashSet<>();
        for (int session = 0; session < 12; session++) {
            String[] headers = {"X-Api-Key", "of-ada", "X-Chat", "s" + session};
            String first = rig.call("/s/agent/", "", headers).body();
            assertThat(rig.call("/s/agent/", "", headers).body()).isEqualTo(first);
            used.add(first);
        }
        assertThat(used).hasSize(2);
    }
}
