package io.stoker.server.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes the records of the module `api` as JSON, and converts values to the form that they have
/// there. The model says "none" with 0 or an empty string, and the API with null.
public final class Json {
    private static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .addModule(
                            new SimpleModule().addSerializer(Record.class, new RecordSerializer()))
                    .build();

    private Json() {}

    /// {@return a new empty object}
    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /// {@return a record or a tree as UTF-8}
    public static byte[] bytes(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("cannot write a " + value.getClass(), bug);
        }
    }

    static <T> T convert(Map<String, ?> fields, Class<T> type) {
        return MAPPER.convertValue(fields, type);
    }

    public static JsonNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    /// {@return the value in a text that this program wrote}
    public static <T> T read(String text, Class<T> type) throws JsonProcessingException {
        return MAPPER.readValue(text, type);
    }

    public static @Nullable String time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
    }

    public static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    public static @Nullable Double secondsOrNull(long millis) {
        return millis == 0 ? null : millis / 1000.0;
    }

    /// {@return an enum's name in lower case}
    public static String lower(Enum<?> word) {
        return word.name().toLowerCase(Locale.ROOT);
    }

    private static final class RecordSerializer extends JsonSerializer<Record> {
        @Override
        public void serialize(Record value, JsonGenerator out, SerializerProvider serializers)
                throws IOException {
            out.writeStartObject();
            for (Property property : Property.all(value.getClass())) {
                if (property.isPresentIn(value)) {
                    serializers.defaultSerializeField(
                            property.name(), property.valueIn(value), out);
                }
            }
            out.writeEndObject();
        }
    }
}
