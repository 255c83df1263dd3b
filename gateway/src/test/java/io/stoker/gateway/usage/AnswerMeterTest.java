package io.stoker.gateway.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.key.TokenCount;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
            assertThat(meter.finish(InferencePath.GENERATION, true, 1, 7)).isEqualTo(EXACT);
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
                assertThat(meter.finish(InferencePath.COMPLETION, true, 1, 7)).isEqualTo(EXACT);
            }
        }
    }

    @Test
    void aCutStreamIsEstimatedUnlessItsCountHasCome() throws Exception {
        for (String end : List.of("", USAGE)) {
            var meter = new AnswerMeter(EVENTS, null, true);
            meter.pass(Buffer.buffer(TOKEN.repeat(3) + end), false);
            assertThat(meter.finish(InferencePath.COMPLETION, false, 1, 7))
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
        byte[] bytes = json(start + options + "}").getBytes(StandardCharsets.UTF_8);
        var body = new InferenceBody(bytes);
        assertThat(
                        body.withUsage(
                                Buffer.buffer(json(start.replace("é", "longer") + options + "}")),
                                true))
                .hasToString(
                        body.withUsage(Buffer.buffer(bytes), false)
                                .toString()
                                .replace("é", "longer"));
        assertThat(body.omitsUsage()).isTrue();
        assertThat(body.withUsage(Buffer.buffer(bytes), false))
                .hasToString(json(start + ",'stream_options':{'include_usage':true}}"));
        assertThat(
                        new InferenceBody(body.withUsage(Buffer.buffer(bytes), false).getBytes())
                                .omitsUsage())
                .isFalse();
    }

    /// Events are separated by semicolons. A text without one is a whole answer.
    private static AnswerMeter read(String text) throws Exception {
        var meter = new AnswerMeter(text.contains(";") ? EVENTS : "application/json", null, false);
        pass(meter, Buffer.buffer(json(text.replaceAll("([^;]+);", "data: $1\n\n"))), 3);
        return meter;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    true  | 1 | 11 | 5 | 0 | {'meta_info':{'prompt_tokens':5,'completion_tokens':1},'index':0};{'meta_info':{'prompt_tokens':6,'completion_tokens':3},'index':1};{'meta_info':{'prompt_tokens':5,'completion_tokens':2},'index':0};
                    true  | 1 | 11 | 5 | 0 | [{'tokens_evaluated':5,'tokens_predicted':2},{'tokens_evaluated':6,'tokens_predicted':3}]
                    true  | 1 | 10 | 4 | 0 | {'choices':[{'index':0}],'usage':{'prompt_tokens':5,'completion_tokens':2}};{'choices':[{'index':1}],'usage':{'prompt_tokens':5,'completion_tokens':2}};
                    false | 2 | 5  | 4 | 1 | {'choices':[{'index':0}],'usage':{'prompt_tokens':5,'completion_tokens':2}};{'choices':[{'index':1}],'usage':{'prompt_tokens':5,'completion_tokens':2}};
                    false | 2 | 5  | 4 | 0 | {'choices':[{'index':1}],'usage':{'prompt_tokens':5,'completion_tokens':2}};{'choices':[],'usage':{'prompt_tokens':5,'completion_tokens':4}};
                    true  | 1 | 5  | 2 | 1 | {'choices':[{'index':0}]};{'choices':[{'index':1}],'usage':{'prompt_tokens':5,'completion_tokens':2}};
                    true  | 1 | 20 | 3 | 0 | {'message':{'usage':{'input_tokens':20}}};{'usage':{'input_tokens':4,'cache_read_input_tokens':16,'output_tokens':3}};
                    true  | 1 | 20 | 1 | 1 | {'message':{'usage':{'input_tokens':20}}};{'delta':{'text':'a'}};
                    true  | 1 | 9  | 2 | 0 | {'index':1,'details':null};{'index':2,'details':{'input_length':9,'generated_tokens':2}};
                    true  | 2 | 10 | 4 | 1 | {'choices':[{},{}],'usage':{'prompt_tokens':5,'completion_tokens':2},'timings':{}}
                    """)
    void countsEachSequence(
            boolean whole, int choices, int prompt, int completion, int estimated, String text)
            throws Exception {
        assertThat(read(text).finish(InferencePath.GENERATION, whole, choices, 7))
                .isEqualTo(new TokenCount(0, 1, prompt, completion, estimated));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    503 | {'error':{'message':'a','code':503}};
                    400 | {'object':'error','code':400};
                    500 | {'error':'a','error_type':'generation'};
                    400 | {'error':'a','error_type':'validation'};
                    429 | {'type':'error','error':{'type':'overloaded_error'}};
                    500 | {'type':'response.failed','response':{'error':{'code':'server_error'}}};
                    500 | {'choices':[{'finish_reason':'abort'}]}
                    503 | {'meta_info':{'finish_reason':{'type':'abort','status_code':503}}};
                    0   | {'error':null,'text':'error','metadata':{'type':'error','error':{}},'choices':[{'delta':{'content':'error'}}]};
                    """)
    void findsEachApisFailure(int status, String text) throws Exception {
        assertThat(read(text).failure()).isEqualTo(status);
    }

    @Test
    void escapedTextIsNotEstimatedAsAnImage() {
        assertThat(
                        Stream.of("\\u4e2d", "中", "abc\\/")
                                .map(unit ->
                                        new InferenceBody(
                                                        json("{'a':'" + unit.repeat(40_000) + "'}")
                                                                .getBytes(StandardCharsets.UTF_8))
                                                .estimatedTokens()))
                .containsExactly(30_002L, 30_002L, 1_026L);
    }
}
