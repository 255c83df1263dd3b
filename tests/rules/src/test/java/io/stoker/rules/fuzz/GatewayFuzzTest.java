package io.stoker.rules.fuzz;

import static io.stoker.rules.fuzz.DecodersFuzzTest.INPUTS;
import static io.stoker.rules.fuzz.DecodersFuzzTest.holds;
import static io.stoker.rules.fuzz.DecodersFuzzTest.texts;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.gateway.PromptReader;
import io.stoker.gateway.engine.EngineReaders;
import io.stoker.gateway.http.Headers;
import io.stoker.gateway.http.Locations;
import io.stoker.gateway.openai.ApiPaths;
import io.stoker.gateway.openai.IdRewriter;
import io.stoker.gateway.openai.RequestFields;
import io.stoker.gateway.openai.ResponseIds;
import io.stoker.gateway.usage.AnswerMeter;
import io.stoker.gateway.usage.InferenceBody;
import io.stoker.gateway.usage.InferencePath;
import io.stoker.gateway.usage.WebSocketMeter;
import io.stoker.model.key.TokenCount;
import io.stoker.testing.Seeded;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// As [DecodersFuzzTest], for what callers and engines send to the gateway. A rewritten request
/// must say what was meant, and an answer must count the same however it is cut into chunks.
@Seeded
@Timeout(300)
class GatewayFuzzTest {
    private static final String FORM = "multipart/form-data; boundary=b";
    private static final String EVENTS = "text/event-stream";
    private static final String USAGE =
            "{\"choices\":[],\"usage\":{\"prompt_tokens\":7,\"completion_tokens\":2}}";
    private static final List<byte[]> ANSWERS =
            texts(
                    USAGE,
                    "data: {\"choices\":[{\"delta\":{\"content\":\"a\\\"\\\\\"}}]}\n\ndata: %s\r\n\r\ndata: [DONE]\n\n"
                            .formatted(USAGE),
                    "event: done\ndata: {\"response\":{\"id\":\"resp_1\",\"usage\":{\"input_tokens\":3,\"output_tokens\":4}}}\n\n",
                    "{\"tokens_evaluated\":5,\"tokens_predicted\":6,\"timings\":{}}");

    @Test
    void requestBodies() {
        holds(
                texts(
                        "{\"model\":\"a\",\"stream\":true,\"messages\":[{\"content\":\"%s\"}]}"
                                .formatted("word ".repeat(20)),
                        "{\"stream\":true,\"stream_options\":{\"include_usage\":false},\"model\":\"\\u00e4\"}",
                        "{\"stream_options\":null,\"stream\":true,\"model\":\"a\",\"prompt\":\"a\"}",
                        "{\"previous_response_id\":\"resp_1\",\"stream_options\":{},\"model\":\"a\"}"),
                INPUTS * 5,
                Trial.text("model", text -> renamed("application/json", text.getBytes(UTF_8))),
                Trial.text("request for usage", text -> askedForUsage(text.getBytes(UTF_8))),
                Trial.bytes("request of bytes", GatewayFuzzTest::askedForUsage),
                Trial.bytes("prompt", PromptReader::blocks));
        holds(
                texts(
                        "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=a\r\n\r\nRIFF\r\n--b\r\nContent-Disposition: form-data; name=model\r\n\r\na\r\n--b--\r\n"),
                INPUTS * 5,
                Trial.text("form", text -> renamed(FORM, text.getBytes(UTF_8))));
    }

    private static Object renamed(String type, byte[] body) {
        RequestFields fields = RequestFields.read(type, "/", body);
        Buffer sent = fields.body(Buffer.buffer(body), "other", fields.previous().value());
        if (!fields.malformed() && fields.model().from() > 0) {
            RequestFields again = RequestFields.read(type, "/", sent.getBytes());
            assertThat(again.model().value()).isEqualTo("other");
            assertThat(again.previous().value()).isEqualTo(fields.previous().value());
        }
        return sent;
    }

    private static Object askedForUsage(byte[] bytes) {
        var body = new InferenceBody(bytes);
        if (body.omitsUsage()) {
            var sent = new InferenceBody(body.withUsage(Buffer.buffer(bytes), false).getBytes());
            assertThat(sent.isJson()).isTrue();
            assertThat(sent.omitsUsage()).isFalse();
            assertThat(sent.models()).isEqualTo(body.models());
        }
        return assertThat(body.estimatedTokens()).isBetween(0L, (long) bytes.length);
    }

    @Test
    void pathsAndIdsOfResponses() {
        holds(
                texts("/v1/responses/resp_1/cancel", "/v2/models/a/versions/1/infer?model=%C3%A4"),
                INPUTS,
                Trial.text(
                        "path",
                        path ->
                                List.of(
                                        InferencePath.of("POST", path),
                                        ApiPaths.responseId(path),
                                        ApiPaths.isStoredObject(path))));
        var ids = new ResponseIds("key");
        var stored = new ResponseIds.Stored("chat", 3, "resp_1", "a");
        holds(
                texts(ids.encrypt("ana", stored)),
                INPUTS,
                Trial.text(
                        "id",
                        id -> assertThat(ids.decrypt("ana", id).orElse(stored)).isEqualTo(stored)));
    }

    @Test
    void answers() throws IOException {
        holds(
                ANSWERS,
                INPUTS * 2,
                Trial.text("JSON answer", text -> metered("application/json", text)),
                Trial.text("event stream", text -> metered(EVENTS, text)),
                Trial.text("ids in an answer", GatewayFuzzTest::keepsItsBytes));
        var packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(ANSWERS.get(1));
        }
        holds(
                List.of(packed.toByteArray()),
                INPUTS,
                Trial.bytes(
                        "compressed answer",
                        bytes -> count(new AnswerMeter(EVENTS, "gzip", true), chunks(bytes)),
                        DataFormatException.class));
    }

    /// {@return the bytes, in chunks of a size that depends on them}
    private static List<Buffer> chunks(byte[] bytes) {
        int size = 1 + Math.floorMod(Arrays.hashCode(bytes), 40);
        List<Buffer> chunks = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += size) {
            chunks.add(
                    Buffer.buffer(
                            Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + size))));
        }
        return chunks;
    }

    private static TokenCount count(AnswerMeter meter, List<Buffer> chunks)
            throws DataFormatException {
        for (Buffer chunk : chunks) {
            meter.pass(chunk, false);
        }
        meter.pass(Buffer.buffer(), true);
        return meter.finish(InferencePath.COMPLETION, true, 1, 1);
    }

    private static Object metered(String type, String text) throws DataFormatException {
        return assertThat(count(new AnswerMeter(type, null, true), chunks(text.getBytes(UTF_8))))
                .isEqualTo(count(new AnswerMeter(type, null, true), List.of(Buffer.buffer(text))));
    }

    private static Object keepsItsBytes(String text) {
        var rewriter = new IdRewriter(id -> id);
        Buffer out = Buffer.buffer();
        chunks(text.getBytes(UTF_8)).forEach(one -> out.appendBuffer(rewriter.next(one, false)));
        return assertThat(out.appendBuffer(rewriter.next(Buffer.buffer(), true)).toString())
                .isEqualTo(text);
    }

    @Test
    void webSocketFrames() {
        String whole = "\u0081" + (char) USAGE.length() + USAGE;
        String inParts =
                "\u0001\u0001{\u0089\0\u0080~\0" + (char) (USAGE.length() - 1) + USAGE.substring(1);
        holds(
                List.of((whole + inParts).getBytes(ISO_8859_1)),
                INPUTS * 2,
                Trial.bytes(
                        "WebSocket",
                        bytes -> {
                            List<TokenCount> atOnce = new ArrayList<>();
                            List<TokenCount> inChunks = new ArrayList<>();
                            new WebSocketMeter(atOnce::add).pass(Buffer.buffer(bytes));
                            chunks(bytes).forEach(new WebSocketMeter(inChunks::add)::pass);
                            return assertThat(inChunks).isEqualTo(atOnce);
                        }));
    }

    @Test
    void metricsModelsAndHeadersOfEngines() {
        holds(
                texts("# TYPE waiting gauge\nwaiting{model=\"a\",x=\"}\"} 1.5e1 17\nwaiting 2\n"),
                INPUTS,
                Trial.text(
                        "metrics",
                        page ->
                                assertThat(EngineReaders.gauge(page, "waiting{model=\"a\"}"))
                                        .isFinite()
                                        .isNotNegative()));
        holds(
                texts("{\"data\":[{\"id\":\"a\",\"root\":\"r\"},{\"id\":\"b\",\"parent\":\"a\"}]}"),
                INPUTS,
                Trial.text("models", EngineReaders::models));
        var locations = new Locations(SocketAddress.inetSocketAddress(80, "node"), "/s/a");
        holds(
                texts("http://node:80/a?b", "</a>; rel=next, <//[::1]:80/b>", "0; url='/a'"),
                INPUTS,
                Trial.text(
                        "locations",
                        text -> {
                            // Netty lets no control character through.
                            String value = text.replaceAll("[^ -~]", "").strip();
                            MultiMap in = MultiMap.caseInsensitiveMultiMap();
                            List.of("Location", "Link", "Refresh")
                                    .forEach(name -> in.add(name, value));
                            MultiMap out = MultiMap.caseInsensitiveMultiMap();
                            Headers.toCaller(in, locations, out);
                            return assertThat(out.size()).isEqualTo(3);
                        }));
    }
}
