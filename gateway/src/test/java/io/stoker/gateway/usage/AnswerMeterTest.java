package io.stoker.gateway.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.key.TokenCount;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AnswerMeterTest {
    private static final String EVENTS = "text/event-stream";
    private static final String TOKEN =
            json("data: {'choices':[{'delta':{'content':'a'}}],'usage':null}\n\n");
    private static final String USAGE =
            json("data: {'choices':[],'usage':{'prompt_tokens':12,'completion_tokens':34}}\n\n");
    private static final String DONE = "data: [DONE]\n\n";
    private static final TokenCount EXACT = new TokenCount(0, 1, 12, 34, 0);

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static Buffer pass(AnswerMeter meter, Buffer bytes, int size) throws Exception {
        Buffer out = Buffer.buffer();
        for (int at = 0; at < bytes.length(); at += size) {
            out.appendBuffer(
                    meter.pass(bytes.slice(at, Math.min(bytes.length(), at + size)), false));
        }
        return out.appendBuffer(meter.pass(Buffer.buffer(), true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'choices':[{'text':'\\'}],\\'usage\\':{\\'prompt_tokens\\':99}\\\\'}],'usage':{'prompt_tokens':12,'completion_tokens':34}}",
                "{\n\n 'usage' : {'completion_tokens': 34, 'details': {'prompt_tokens': 99}, 'prompt_tokens': 12.0 }, 'data': [[1e9]]}",
                "{'metadata':{'usage':{'input_tokens':99}},'usage':{'input_tokens':12,'output_tokens':34}}",
                "data: {'usage':{'prompt_tokens':6,'completion_tokens':30},'timings':{}}\n\ndata: {'usage':{'prompt_tokens':6,'completion_tokens':4},'timings':{}}\n\n",
                "{'tokens_predicted':34,'tokens_evaluated':12}",
                "event: response.completed\ndata: {'response':{'usage':{'input_tokens':12,'output_tokens':34}}}\n\n",
                "event: a\ndata: {'message':{'usage':{'input_tokens':2,'cache_read_input_tokens':10,'output_tokens':1}}}\n\ndata: {'usage':{'output_tokens':34}}\n\n"
            })
    void findsTheEnginesCountWhereverChunksEnd(String text) throws Exception {
        Buffer answer = Buffer.buffer(json(text));
        for (int size = 1; size <= answer.length(); size++) {
            var meter =
                    new AnswerMeter(
                            text.startsWith("{") ? "application/json" : EVENTS, null, false);
            assertThat(pass(meter, answer, size)).isEqualTo(answer);
            assertThat(meter.finish(InferencePath.GENERATION, true, 7)).isEqualTo(EXACT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip", "deflate"})
    void hidesOnlyTheChunkThatTheCallerDidNotAskFor(String encoding) throws Exception {
        String before = TOKEN + ": ping {\"\n\n" + TOKEN.replace("content", "x".repeat(9_000));
        for (String lineEnd : List.of("\n", "\r\n")) {
            var bytes = new ByteArrayOutputStream();
            try (OutputStream out =
                    switch (encoding) {
                        case "gzip" -> new GZIPOutputStream(bytes);
                        case "deflate" -> new DeflaterOutputStream(bytes);
                        default -> bytes;
                    }) {
                out.write(
                        (before + USAGE + DONE)
                                .replace("\n", lineEnd)
                                .getBytes(StandardCharsets.UTF_8));
            }
            for (int size : new int[] {1, 7, 100, 100_000}) {
                var meter = new AnswerMeter(EVENTS, encoding, true);
                assertThat(pass(meter, Buffer.buffer(bytes.toByteArray()), size))
                        .hasToString((before + DONE).replace("\n", lineEnd));
                assertThat(meter.finish(InferencePath.COMPLETION, true, 7)).isEqualTo(EXACT);
            }
        }
    }

    @Test
    void aCutStreamIsEstimatedUnlessItsCountHasCome() throws Exception {
        for (String end : List.of("", USAGE)) {
            var meter = new AnswerMeter(EVENTS, null, true);
            meter.pass(Buffer.buffer(TOKEN.repeat(3) + end), false);
            assertThat(meter.finish(InferencePath.COMPLETION, false, 7))
                    .isEqualTo(end.isEmpty() ? new TokenCount(0, 1, 7, 3, 1) : EXACT);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ",'stream_options':null",
                ",'stream_options':{}",
                ",'stream_options':{'include_usage':false}",
                ",'stream_options':{'include_usage':null}"
            })
    void asksForUsageAndKeepsTheOtherBytes(String options) {
        String start = "{'prompt':'é', 'top_p':1.50,'stream':true";
        var body = new InferenceBody(json(start + options + "}").getBytes(StandardCharsets.UTF_8));
        assertThat(body.omitsUsage()).isTrue();
        assertThat(body.withUsage())
                .hasToString(json(start + ",'stream_options':{'include_usage':true}}"));
        assertThat(new InferenceBody(body.withUsage().getBytes()).omitsUsage()).isFalse();
    }
}
