package io.stoker.spec.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes JSON, on one line or indented by two spaces.
public final class JsonWriter {
    private static final JsonFactory FACTORY =
            new JsonFactoryBuilder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

    private JsonWriter() {}

    /// {@return the value on one line}
    public static String line(Json value) {
        return write(value, null);
    }

    /// {@return the value over several lines, for people}
    public static String pretty(Json value) {
        Separators separators =
                Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withObjectEmptySeparator("")
                        .withArrayEmptySeparator("");
        return write(
                value,
                new DefaultPrettyPrinter(separators).withArrayIndenter(new DefaultIndenter()));
    }

    /// {@return the text as a JSON string, quotes included}
    public static String quoted(String text) {
        return line(Json.of(text));
    }

    private static String write(Json value, @Nullable PrettyPrinter printer) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(text)) {
            value(value, out.setPrettyPrinter(printer));
        } catch (IOException tooDeep) {
            throw new UncheckedIOException(tooDeep);
        }
        return text.toString();
    }

    private static void value(Json value, JsonGenerator out) throws IOException {
        // A switch over types generates a class at each start, which a verb cannot afford.
        if (value instanceof Json.Obj(var members)) {
            out.writeStartObject();
            for (Map.Entry<String, Json> member : members.entrySet()) {
                out.writeFieldName(member.getKey());
                value(member.getValue(), out);
            }
            out.writeEndObject();
        } else if (value instanceof Json.Arr(var values)) {
            out.writeStartArray();
            for (Json each : values) {
                value(each, out);
            }
            out.writeEndArray();
        } else if (value instanceof Json.Str(String text)) {
            out.writeString(text);
        } else if (value instanceof Json.Num(String literal)) {
            out.writeNumber(literal);
        } else if (value instanceof Json.Bool(boolean flag)) {
            out.writeBoolean(flag);
        } else {
            out.writeNull();
        }
    }
}
