package io.stoker.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.stoker.server.api.HttpFaces;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.shell.ShellConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The reference page of the HTTP API. Its head is written by hand; routes, errors and schemas come
/// from what a running server says about itself.
final class HttpApiPage {
    private static final Set<String> LIST_PARAMETERS = Set.of("continue", "q", "fields");

    /// A smaller object is shorter than a link to it.
    private static final int MIN_SHARED_FIELDS = 3;

    /// Small schemas can have the same fields by chance.
    private static final int MIN_INHERITED_FIELDS = 10;

    /// A query parameter that this many routes describe alike is explained once.
    private static final int MIN_SHARING_ROUTES = 3;

    private final List<String> lines = new ArrayList<>();

    private final Map<JsonNode, String> listedObjects = new HashMap<>();

    private final JsonNode schemas;

    private HttpApiPage(JsonNode schemas) {
        this.schemas = schemas;
    }

    /// {@return the page, with the head of its present text}
    static String of(String present) throws IOException {
        String head = present.substring(0, present.indexOf("<!-- Made from the code"));
        try (LiveShell shell = LiveShell.start(ShellConfig.DEFAULT, InstantSource.system());
                Metrics metrics = Metrics.of(shell, "0");
                HttpFaces server =
                        HttpFaces.start(
                                HttpConfig.loopback(0, "0"), shell, Optional.empty(), metrics)) {
            JsonNode api = get(server, "/openapi.json");
            HttpApiPage page = new HttpApiPage(api.at("/components/schemas"));
            page.lines.add(head + ReferencePages.MADE);
            page.routes(api.get("paths"));
            page.errors(get(server, "/problems").get("problems"));
            page.schemas();
            return String.join("\n", page.lines) + "\n";
        }
    }

    private static JsonNode get(HttpFaces server, String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
        try (InputStream in = uri.toURL().openStream()) {
            return new JsonMapper().readTree(in);
        }
    }

    private void routes(JsonNode paths) {
        List<String> all =
                paths.valueStream()
                        .flatMap(JsonNode::valueStream)
                        .flatMap(operation -> parameters(operation).stream())
                        .toList();
        List<String> shared =
                all.stream()
                        .distinct()
                        .filter(one -> Collections.frequency(all, one) >= MIN_SHARING_ROUTES)
                        .toList();
        Map<String, List<String>> byTag = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> path : paths.properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                JsonNode operation = method.getValue();
                String call = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                byTag.computeIfAbsent(operation.at("/tags/0").asText(), _ -> new ArrayList<>())
                        .add(route(call, operation, shared));
            }
        }
        section("## Routes", "Query parameters that a route names without an explanation:");
        shared.forEach(parameter -> lines.add("- " + parameter));
        byTag.forEach((tag, rows) -> {
            table(
                    "### Routes: " + tag.toLowerCase(Locale.ROOT),
                    "",
                    "route",
                    "role",
                    "what it does",
                    "body",
                    "reply");
            lines.addAll(rows);
        });
    }

    private String route(String call, JsonNode operation, List<String> shared) {
        String role =
                operation
                        .path("description")
                        .asText("open")
                        .replace(", bound to no queue", ", cluster-wide")
                        .replaceAll("Needs the role |\\.$", "");
        StringBuilder text = new StringBuilder(operation.get("summary").asText());
        for (String parameter : parameters(operation)) {
            text.append("<br>")
                    .append(shared.contains(parameter) ? parameter.split(":")[0] : parameter);
        }
        String json = "/content/application~1json/schema";
        return row(
                "`" + call + "`",
                role,
                text.toString(),
                type(operation.at("/requestBody" + json)),
                type(operation.at("/responses/2XX" + json)));
    }

    /// {@return name and meaning of each query parameter, without those that all lists take}
    private static List<String> parameters(JsonNode operation) {
        List<String> found = new ArrayList<>();
        for (JsonNode parameter : operation.get("parameters")) {
            String name = parameter.get("name").asText();
            String meaning = parameter.path("description").asText();
            boolean common = LIST_PARAMETERS.contains(name) || meaning.startsWith("page size");
            if (parameter.get("in").asText().equals("query") && !common) {
                found.add("`%s`: %s".formatted(name, meaning));
            }
        }
        return found;
    }

    private void errors(JsonNode problems) {
        table(
                "## Errors",
                "Every error is a [Problem](#problem), as `application/problem+json`.",
                "code",
                "status",
                "meaning",
                "what to do");
        for (JsonNode one : problems) {
            lines.add(
                    row(
                            "`" + one.get("code").asText() + "`",
                            one.get("status").asText(),
                            one.get("title").asText(),
                            one.get("help").asText()));
        }
    }

    private void schemas() {
        section("## Schemas", "A `?` marks a type that may be `null`.");
        lines.add("The fields of an object, or of a list's or map's items, are indented below it.");
        schemas.forEachEntry((name, schema) -> {
            if (!isPage(name)) {
                section("### " + name, schema.get("description").asText());
                lines.addAll(fields(name, "", withoutInherited(name, schema)));
            }
        });
    }

    /// Links to an earlier schema whose fields this one has too, and returns the other fields.
    private JsonNode withoutInherited(String name, JsonNode schema) {
        for (Map.Entry<String, JsonNode> earlier : schemas.properties()) {
            if (earlier.getKey().equals(name)) {
                break;
            }
            JsonNode inherited = earlier.getValue().path("properties");
            if (inherited.size() >= MIN_INHERITED_FIELDS
                    && earlier.getValue().path("required").equals(schema.path("required"))
                    && schema.path("properties").properties().containsAll(inherited.properties())) {
                lines.add("- all fields of " + link(earlier.getKey()));
                JsonNode rest = schema.deepCopy();
                inherited.fieldNames().forEachRemaining(rest.withObject("/properties")::remove);
                return rest;
            }
        }
        return schema;
    }

    /// {@return a list item for each field of an object, with nested fields indented}
    private List<String> fields(String schema, String prefix, JsonNode object) {
        List<String> required =
                object.path("required").valueStream().map(JsonNode::asText).toList();
        boolean resource =
                prefix.isEmpty()
                        && !object.has("additionalProperties")
                        && object.path("properties").has("apiVersion");
        List<String> items = new ArrayList<>();
        boolean lastPlain = false;
        for (Map.Entry<String, JsonNode> entry : object.path("properties").properties()) {
            String name = entry.getKey();
            JsonNode field = entry.getValue();
            if (resource && name.matches("apiVersion|kind")) {
                continue;
            }
            String optional = field.has("x-optional") ? ", optional" : "";
            String type = type(field) + (required.contains(name) ? ", required" : optional);
            String meaning = field.path("description").asText();
            List<String> nested = nested(schema, prefix + name, field);
            String shown = type.equals("object") && !nested.isEmpty() ? "" : " (" + type + ")";
            String end = shown + (meaning.isEmpty() ? "" : ": " + meaning);
            // Neighbours that need no explanation share an item, and their type if it is the same.
            boolean plain = meaning.isEmpty() && nested.isEmpty();
            String before = plain && lastPlain ? items.removeLast() + "; " : "- ";
            before = before.replaceFirst(Pattern.quote(end) + "; $", ", ");
            items.add(before + "`" + name + "`" + end);
            lastPlain = plain;
            nested.forEach(item -> items.add("  " + item));
        }
        return items;
    }

    /// {@return the fields inside a field, or a link to where the same ones were listed}
    private List<String> nested(String schema, String path, JsonNode field) {
        List<String> items = new ArrayList<>();
        for (JsonNode object : objects(field)) {
            String here = "as `%s` in %s".formatted(path, link(schema));
            String first = listedObjects.computeIfAbsent(object.get("properties"), _ -> here);
            if (first.equals(here) || object.get("properties").size() < MIN_SHARED_FIELDS) {
                items.addAll(fields(schema, path + ".", object));
            } else {
                items.add("- " + first);
            }
        }
        return items;
    }

    private static List<JsonNode> objects(JsonNode field) {
        List<JsonNode> forms = new ArrayList<>();
        forms.addAll(List.of(field, field.path("items"), field.path("additionalProperties")));
        field.path("anyOf").forEach(forms::add);
        return forms.stream().filter(form -> form.has("properties")).toList();
    }

    private String type(JsonNode schema) {
        if (schema.has("$ref")) {
            return link(schema.get("$ref").asText().replaceAll(".*/", ""));
        }
        if (schema.has("anyOf")) {
            return join(schema.get("anyOf"), this::type, " or ").replace(" or null", "?");
        }
        if (schema.has("enum")) {
            return join(schema.get("enum"), value -> "`" + value.asText() + "`", ", ");
        }
        JsonNode type = schema.path("type");
        String name =
                type.isArray()
                        ? type.get(0).asText()
                        : type.asText(schema.isMissingNode() ? "" : "any");
        if (schema.has("items")) {
            name = "list of " + type(schema.get("items"));
        } else if (schema.path("additionalProperties").isObject()) {
            name = "map of " + type(schema.get("additionalProperties"));
        } else if (schema.has("minimum")) {
            name += ", %s to %s".formatted(schema.get("minimum"), schema.get("maximum"));
        } else if (schema.path("format").asText().equals("date-time")) {
            name = "time";
        }
        return type.isArray() ? name + "?" : name;
    }

    private boolean isPage(String name) {
        return schemas.path(name)
                .at("/properties/metadata/$ref")
                .asText()
                .endsWith("/ListMetadata");
    }

    private String link(String name) {
        return isPage(name)
                ? "[list](#lists) of " + link(name.replaceAll("List$", ""))
                : "[%s](#%s)".formatted(name, name.toLowerCase(Locale.ROOT));
    }

    private static String join(JsonNode values, Function<JsonNode, String> text, String between) {
        return values.valueStream().map(text).collect(Collectors.joining(between));
    }

    private void section(String heading, String introduction) {
        lines.addAll(List.of("", heading, ""));
        if (!introduction.isEmpty()) {
            lines.addAll(List.of(introduction, ""));
        }
    }

    private void table(String heading, String introduction, String... columns) {
        section(heading, introduction);
        lines.add(row(columns));
        lines.add("|" + " --- |".repeat(columns.length));
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |";
    }
}
