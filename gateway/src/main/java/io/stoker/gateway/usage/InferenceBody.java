package io.stoker.gateway.usage;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The top-level fields of a JSON request that matter for keys, counting and balancing. It does not
/// keep the body.
public final class InferenceBody {
    /// For estimates, where an engine gives no count.
    static final int BYTES_PER_TOKEN = 4;

    /// A longer run of Base64 is an image or audio, whose size says little about its tokens.
    private static final int MAX_RUN_BYTES = 4_096;

    /// More than a key can name.
    private static final int MAX_ADAPTERS = 256;

    /// Python writes and reads `-Infinity`, as in a `logit_bias`.
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .build();

    private static final String INCLUDE = "\"include_usage\":true";

    /// Reads further top-level fields in the same pass.
    @FunctionalInterface
    public interface FieldReader {
        void read(String name, JsonParser atValue) throws IOException;
    }

    public static final InferenceBody EMPTY = new InferenceBody(new byte[0]);

    private final int length;
    private final long estimatedTokens;
    private final List<String> models = new ArrayList<>(1);
    private final Set<String> adapters = new LinkedHashSet<>();
    private String unnamedAdapterField = "";
    private boolean json;
    private boolean stream;
    private boolean background;
    private boolean malformed;
    private boolean hasLoraPath;
    private int choices = 1;
    private int promptFrom;
    private int promptTo;

    /// Replaces the bytes from `from` to `to` in order to ask for usage; empty if nothing should.
    private String patch = "";

    private int from = -1;
    private int to;
    private boolean patchesEnd;

    public InferenceBody(byte[] bytes) {
        this(bytes, (_, _) -> {});
    }

    public InferenceBody(byte[] bytes, FieldReader more) {
        length = bytes.length;
        try (JsonParser parser = JSON.createParser(bytes)) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                read(parser, more);
                // Without offsets it is not UTF-8.
                json = offset(parser) >= 0;
            }
        } catch (IOException notJson) {
            malformed = true;
        }
        estimatedTokens =
                Math.ceilDiv(
                        json ? textBytes(bytes) : Math.min(length, MAX_RUN_BYTES), BYTES_PER_TOKEN);
    }

    private void read(JsonParser parser, FieldReader more) throws IOException {
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            endPrompt(parser);
            JsonToken value = parser.nextToken();
            more.read(name, parser);
            switch (name) {
                case "model" -> models.add(value == JsonToken.VALUE_NULL ? "" : parser.getText());
                case "stream" -> stream = parser.getValueAsBoolean();
                case "background" ->
                        background =
                                value != JsonToken.VALUE_FALSE && value != JsonToken.VALUE_NULL;
                case "n" -> choices = Math.max(1, (int) parser.getValueAsDouble());
                case "lora_path" -> {
                    hasLoraPath = value != JsonToken.VALUE_NULL;
                    readAdapters(parser, name, true);
                }
                // llama.cpp's numbers and SGLang's internal ids.
                case "lora", "lora_id" -> readAdapters(parser, name, false);
                case "parameters" -> readParameters(parser);
                // The prompt in the APIs of OpenAI, TGI and SGLang.
                case "messages", "prompt", "input", "inputs", "text" ->
                        promptFrom = promptFrom > 0 ? promptFrom : offset(parser);
                case "stream_options" -> options(parser);
                default -> {}
            }
            parser.skipChildren();
        }
        endPrompt(parser);
        if (stream && from < 0) {
            patchesEnd = true;
            replace(parser, 0, ",\"stream_options\":{" + INCLUDE + "}");
        }
    }

    private void readParameters(JsonParser parser) throws IOException {
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            // An engine may read a list as the parameters in their order.
            readAdapters(parser, "parameters", false);
        } else if (parser.hasToken(JsonToken.START_OBJECT)) {
            for (String name = parser.nextFieldName();
                    name != null;
                    name = parser.nextFieldName()) {
                parser.nextToken();
                if (name.equals("adapter_id")) {
                    readAdapters(parser, "parameters.adapter_id", true);
                }
                parser.skipChildren();
            }
        }
    }

    private void readAdapters(JsonParser parser, String field, boolean byName) throws IOException {
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                readAdapter(parser, field, byName);
            }
        } else {
            readAdapter(parser, field, byName);
        }
    }

    private void readAdapter(JsonParser parser, String field, boolean byName) throws IOException {
        if (byName && parser.hasToken(JsonToken.VALUE_STRING) && adapters.size() < MAX_ADAPTERS) {
            if (parser.getTextLength() > 0) {
                adapters.add(parser.getText());
            }
        } else if (!parser.hasToken(JsonToken.VALUE_NULL)) {
            unnamedAdapterField = field;
            parser.skipChildren();
        }
    }

    private void endPrompt(JsonParser parser) {
        if (promptFrom > 0 && promptTo == 0) {
            promptTo = offset(parser);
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

    private void replace(JsonParser parser, int bytes, String text) {
        from = offset(parser);
        to = from + bytes;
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

    /// {@return the names in SGLang's `lora_path` and TGI's `parameters.adapter_id`}
    public Set<String> adapters() {
        return adapters;
    }

    /// {@return a field that may choose an adapter outside [#adapters]; empty for none}
    public String unnamedAdapterField() {
        return unnamedAdapterField;
    }

    public boolean background() {
        return background;
    }

    /// {@return whether it asks for a stream, and not for the stream's usage}
    public boolean omitsUsage() {
        return json && stream && !patch.isEmpty();
    }

    /// {@return the body with `stream_options.include_usage`}
    ///
    /// @param changed whether a value in it has been replaced since it was read
    public Buffer withUsage(Buffer body, boolean changed) {
        if (changed && !patchesEnd) {
            return new InferenceBody(body.getBytes()).withUsage(body, false);
        }
        int shift = body.length() - length;
        return Buffer.buffer(body.length() + patch.length())
                .appendBuffer(body, 0, from + shift)
                .appendString(patch)
                .appendBuffer(body, to + shift, length - to);
    }

    public boolean isMalformed() {
        return malformed;
    }

    public boolean hasLoraPath() {
        return hasLoraPath;
    }

    /// {@return `n`, the answers for each prompt}
    public int choices() {
        return choices;
    }

    /// {@return where the prompt begins, or the body if it has none}
    public int promptFrom() {
        return promptTo > 0 ? promptFrom : 0;
    }

    public int promptTo() {
        return promptTo > 0 ? promptTo : length;
    }

    public long estimatedTokens() {
        return estimatedTokens;
    }

    /// An escaped character counts its three bytes in UTF-8, and is no Base64 unless it is a slash.
    private static int textBytes(byte[] bytes) {
        int counted = bytes.length;
        if (counted > MAX_RUN_BYTES) {
            int run = 0;
            boolean escaped = false;
            for (byte next : bytes) {
                run = next >= '+' && next != ',' && (!escaped || next == '/') ? run + 1 : 0;
                counted -= run > MAX_RUN_BYTES ? 1 : escaped && next == 'u' ? 3 : 0;
                escaped = !escaped && next == '\\';
            }
        }
        return counted;
    }
}
