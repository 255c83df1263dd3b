package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What Stoker reads of kube-scheduler's `ExtenderArgs` and `ExtenderBindingArgs`. The rest of the
/// pod is skipped: Stoker has it from its own watch.
///
/// @param nodes those that are offered, or the one to bind to
record ExtenderCall(String namespace, String name, String uid, List<String> nodes) {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int MAX_NAME_CHARACTERS = 253;

    static ExtenderCall filter(byte[] body) {
        Fields fields = new Fields(body);
        if (fields.nodes.isEmpty()) {
            throw new IllegalArgumentException(
                    "NodeNames: expected at least one name, found none; set nodeCacheCapable: true");
        }
        return new ExtenderCall(
                fields.get("Pod.metadata.namespace"),
                fields.get("Pod.metadata.name"),
                fields.get("Pod.metadata.uid"),
                fields.nodes);
    }

    static ExtenderCall bind(byte[] body) {
        Fields fields = new Fields(body);
        return new ExtenderCall(
                fields.get("PodNamespace"),
                fields.get("PodName"),
                fields.get("PodUID"),
                List.of(fields.get("Node")));
    }

    private static String checked(String field, @Nullable String text) {
        if (text == null || text.isEmpty() || text.length() > MAX_NAME_CHARACTERS) {
            throw new IllegalArgumentException(
                    "%s: expected a string of 1 to %d characters, found %s"
                            .formatted(
                                    field,
                                    MAX_NAME_CHARACTERS,
                                    text == null ? "none" : text.length()));
        }
        return text;
    }

    private static final class Fields {
        private final Map<String, String> texts = new HashMap<>();
        private final List<String> nodes = new ArrayList<>();

        Fields(byte[] body) {
            try (JsonParser parser = JSON.createParser(body)) {
                parser.nextToken();
                read(parser, "");
            } catch (IOException malformed) {
                throw new IllegalArgumentException(
                        "body: expected a JSON object, found malformed JSON");
            }
        }

        private void read(JsonParser parser, String prefix) throws IOException {
            for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
                String path = prefix + key;
                JsonToken value = parser.nextToken();
                if (value == JsonToken.VALUE_STRING) {
                    texts.put(path, parser.getText());
                } else if (value == JsonToken.START_OBJECT
                        && (path.equals("Pod") || path.equals("Pod.metadata"))) {
                    read(parser, path + ".");
                } else if (value == JsonToken.START_ARRAY && path.equals("NodeNames")) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        nodes.add(
                                checked(
                                        path,
                                        parser.hasToken(JsonToken.VALUE_STRING)
                                                ? parser.getText()
                                                : null));
                    }
                } else {
                    parser.skipChildren();
                }
            }
        }

        String get(String field) {
            return checked(field, texts.get(field));
        }
    }
}
