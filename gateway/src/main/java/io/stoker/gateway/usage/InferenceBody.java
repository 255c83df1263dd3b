package io.stoker.gateway.usage;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The top-level fields of a JSON request that matter for keys and counting.
public final class InferenceBody {
    /// For estimates, where an engine gives no count.
    static final int BYTES_PER_TOKEN = 4;

    /// A longer run of Base64 is an image or audio, whose size says little about its tokens.
    private static final int MAX_RUN_BYTES = 4_096;

    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .build();
    private static final String INCLUDE = "\"include_usage\":true";

    private final byte[] bytes;
    private final List<String> models = new ArrayList<>(1);
    private boolean json;
    private boolean stream;
    private boolean background;

    /// Replaces the bytes from `from` to `to` in order to ask for usage; empty if nothing should.
    private String patch = "";

    private int from = -1;
    private int to;

    public InferenceBody(byte[] bytes) {
        this.bytes = bytes;
        try (JsonParser parser = JSON.createParser(bytes)) {
            // Without offsets it is not UTF-8.
            if (parser.nextToken() == JsonToken.START_OBJECT && offset(parser) >= 0) {
                read(parser);
                json = true;
            }
        } catch (IOException malformed) {
            // The replica judges the body.
        }
    }

    private void read(JsonParser parser) throws IOException {
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            JsonToken value = parser.nextToken();
            switch (name) {
                case "model" -> models.add(value == JsonToken.VALUE_NULL ? "" : parser.getText());
                case "stream" -> stream = parser.getValueAsBoolean();
                case "background" ->
                        background =
                                value != JsonToken.VALUE_FALSE && value != JsonToken.VALUE_NULL;
                case "stream_options" -> options(parser);
                default -> {}
            }
            parser.skipChildren();
        }
        if (stream && from < 0) {
            replace(parser, 0, ",\"stream_options\":{" + INCLUDE + "}");
        }
    }

    private void options(JsonParser parser) throws IOException {
        replace(
                parser,
                "null".length(),
                parser.hasToken(JsonToken.VALUE_NULL) ? "{" + INCLUDE + "}" : "");
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            return;
        }
        boolean named = false;
        String comma = "";
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            JsonToken value = parser.nextToken();
            if (name.equals("include_usage")) {
                named = true;
                boolean off = value == JsonToken.VALUE_FALSE || value == JsonToken.VALUE_NULL;
                replace(parser, parser.getTextLength(), off ? "true" : "");
            }
            comma = ",";
            parser.skipChildren();
        }
        if (!named) {
            replace(parser, 0, comma + INCLUDE);
        }
    }

    private void replace(JsonParser parser, int length, String text) {
        from = offset(parser);
        to = from + length;
        patch = text;
    }

    private static int offset(JsonParser parser) {
        return (int) parser.currentTokenLocation().getByteOffset();
    }

    public boolean isJson() {
        return json;
    }

    /// {@return each value of `model`} Engines differ in which of several they take.
    public List<String> models() {
        return models;
    }

    public boolean background() {
        return background;
    }

    /// {@return whether it asks for a stream, and not for the stream's usage}
    public boolean omitsUsage() {
        return json && stream && !patch.isEmpty();
    }

    /// {@return the same bytes, but with `stream_options.include_usage`}
    public Buffer withUsage() {
        return Buffer.buffer(bytes.length + patch.length())
                .appendBytes(bytes, 0, from)
                .appendString(patch)
                .appendBytes(bytes, to, bytes.length - to);
    }

    public long estimatedTokens() {
        int counted = bytes.length;
        if (counted > MAX_RUN_BYTES) {
            int run = 0;
            for (byte next : bytes) {
                run = next >= '+' && next != ',' ? run + 1 : 0;
                counted -= run > MAX_RUN_BYTES ? 1 : 0;
            }
        }
        return Math.ceilDiv(json ? counted : Math.min(counted, MAX_RUN_BYTES), BYTES_PER_TOKEN);
    }
}
