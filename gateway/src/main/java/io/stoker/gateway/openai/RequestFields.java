package io.stoker.gateway.openai;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.stoker.gateway.usage.InferenceBody;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The fields of a request that choose its service and replica, and where they stand.
///
/// @param previous `previous_response_id`
/// @param malformed whether the body could not be read to its end
/// @param ambiguous whether the request names two models, of which an engine may take either
/// @param json its other fields
public record RequestFields(
        Format format,
        Field model,
        Field previous,
        boolean malformed,
        boolean ambiguous,
        InferenceBody json) {
    public static final RequestFields NONE =
            new RequestFields(Format.JSON, Field.NONE, Field.NONE, false, false);

    private static final Pattern PARAMETER = Pattern.compile("(?<=[?&])model=([^&]*)");

    RequestFields(
            Format format, Field model, Field previous, boolean malformed, boolean ambiguous) {
        this(format, model, previous, malformed, ambiguous, InferenceBody.EMPTY);
    }

    /// Where the fields come from.
    public enum Format {
        JSON,
        FORM,
        QUERY
    }

    /// A value and its bytes in the body, without quotes.
    ///
    /// @param value empty if the request has none
    /// @param from not above 0 if the place is unknown
    public record Field(String value, int from, int to) {
        static final Field NONE = new Field("", 0, 0);

        boolean contradicts(Field next) {
            return !equals(NONE) && !value.equals(next.value);
        }
    }

    /// Reads JSON or a multipart form, and the query if there is no body.
    public static RequestFields read(@Nullable String contentType, String uri, byte[] body) {
        if (body.length == 0) {
            List<Field> named =
                    PARAMETER
                            .matcher(uri)
                            .results()
                            .map(one ->
                                    new Field(
                                            URLDecoder.decode(one.group(1), StandardCharsets.UTF_8),
                                            0,
                                            0))
                            .distinct()
                            .toList();
            return named.isEmpty()
                    ? NONE
                    : new RequestFields(
                            Format.QUERY, named.getFirst(), Field.NONE, false, named.size() > 1);
        }
        var found = new JsonFields();
        // Also for a form, because an engine may read JSON whatever the Content-Type says.
        var json = new InferenceBody(body, found);
        if (contentType != null && MultipartForm.is(contentType)) {
            RequestFields form = MultipartForm.read(contentType, body);
            return new RequestFields(
                    form.format, form.model, form.previous, form.malformed, form.ambiguous, json);
        }
        return new RequestFields(
                Format.JSON,
                found.model,
                found.previous,
                json.isMalformed(),
                found.ambiguous,
                json);
    }

    private static final class JsonFields implements InferenceBody.FieldReader {
        Field model = Field.NONE;
        Field previous = Field.NONE;
        boolean ambiguous;

        @Override
        public void read(String name, JsonParser parser) throws IOException {
            if (name.equals("model")) {
                Field next = text(parser);
                ambiguous |= model.contradicts(next);
                model = next;
            } else if (name.equals("previous_response_id")) {
                previous = text(parser);
            }
        }
    }

    private static Field text(JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_STRING
                ? new Field(
                        parser.getText(),
                        (int) parser.currentTokenLocation().getByteOffset() + 1,
                        (int) parser.currentLocation().getByteOffset() - 1)
                : Field.NONE;
    }

    /// {@return the body with these values; the same buffer if it has them}
    public Buffer body(Buffer body, String newModel, String newPrevious) {
        // The later field first, so that the other keeps its place.
        return model.from() > previous.from()
                ? replace(replace(body, model, newModel), previous, newPrevious)
                : replace(replace(body, previous, newPrevious), model, newModel);
    }

    /// {@return path and query with this model}
    public String uri(String uri, String newModel) {
        return format == Format.QUERY && !newModel.equals(model.value())
                ? PARAMETER
                        .matcher(uri)
                        .replaceAll("model=" + URLEncoder.encode(newModel, StandardCharsets.UTF_8))
                : uri;
    }

    private Buffer replace(Buffer body, Field field, String value) {
        if (field.from() <= 0 || field.value().equals(value)) {
            return body;
        }
        byte[] bytes =
                format == Format.JSON
                        ? JsonStringEncoder.getInstance().quoteAsUTF8(value)
                        : value.getBytes(StandardCharsets.UTF_8);
        return Buffer.buffer(body.length() + bytes.length)
                .appendBuffer(body, 0, field.from())
                .appendBytes(bytes)
                .appendBuffer(body, field.to(), body.length() - field.to());
    }
}
