package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class StreamErrorsTest {
    private static final String CHAT = "/s/chat/v1/chat/completions";
    private static final String TOKEN = "data: {\"choices\":[{\"delta\":{\"content\":\"a\"}}]}\n\n";
    private static final String ERROR = "data: {\"error\":{\"code\":500}}\n\n";

    @AutoClose private final GatewayRig rig;

    StreamErrorsTest() throws IOException {
        rig = GatewayRig.open();
    }

    /// Sends each character as a chunk.
    private ScriptedReplica streaming(String events) throws IOException {
        return rig.replica(request ->
                request.write(
                        ScriptedReplica.STREAM_HEAD
                                + events.replaceAll("(?s).", "1\r\n$0\r\n")
                                + ScriptedReplica.STREAM_END));
    }

    private String metrics() {
        return rig.call("/metrics", "").body();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "200", "424"})
    void aFailureBeforeAnyOutputIsRetriedAndOpensTheBreaker(String form) throws Exception {
        ScriptedReplica bad =
                form.equals("stream")
                        ? streaming(ERROR)
                        : rig.answering(Integer.parseInt(form), "{\"error\":\"no\"}");
        rig.serve("chat", bad, streaming(TOKEN));
        for (int i = 0; i < 5; i++) {
            assertThat(rig.call(CHAT, "{}").body()).isEqualTo(TOKEN);
        }

        assertThat(rig.serve("chat", bad).ejected()).containsExactly(rig.epoch(bad));
        assertThat(metrics())
                .contains("type=\"prompt\"} 5.0", "cause=\"error\",service=\"chat\"} 5.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "data: {\"type\":\"response.created\"}\n\n", TOKEN})
    void aFailureThatReachesTheCallerCostsOnlyAfterOutput(String before) throws Exception {
        ScriptedReplica replica = streaming(before + ERROR);
        rig.serve("chat", replica);

        assertThat(rig.call(CHAT, "{}").body()).isEqualTo(before + ERROR);
        assertThat(replica.seen).hasSize(before.isEmpty() ? 3 : 1);
        assertThat(metrics()).contains("code=\"500\",service=\"chat\"} 1.0");
        assertThat(metrics().contains("type=\"prompt\"")).isEqualTo(before.equals(TOKEN));
        assertThat(rig.serve("chat", replica).healthy().isEmpty())
                .isNotEqualTo(before.equals(TOKEN));
    }

    @Test
    void aBadRequestIsNotRetried() throws Exception {
        ScriptedReplica replica = streaming(ERROR.replace("500", "400"));
        rig.serve("chat", replica);

        assertThat(rig.call(CHAT, "{}").body()).contains("400");
        assertThat(replica.seen).hasSize(1);
    }

    @Test
    void aCallerWhoLeavesBeforeAnyOutputPaysForThePrompt() throws Exception {
        ScriptedReplica replica = rig.silent();
        rig.serve("chat", replica);
        ScriptedReplica.Seen seen;
        try (var caller =
                rig.raw(
                        "POST "
                                + CHAT
                                + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}")) {
            seen = replica.seen.take();
            seen.write(ScriptedReplica.STREAM_HEAD);
            seen.token("data: {\"type\":\"response.created\"}\n\n");
            ScriptedReplica.readUntil(caller.getInputStream(), "created");
        }
        seen.closed().get();

        assertThat(metrics()).contains("type=\"prompt\"} 1.0");
    }
}
