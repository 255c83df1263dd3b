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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The reference page of the HTTP API. Its head is written by hand; routes, errors and schemas come
/// from what a running server says about itself.
final class HttpApiPage {
    private static final Set<String> LIST_PARAMETERS = Set.of("continue", "q", "fields");

    private final List<String> lines = new ArrayList<>();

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
        Map<String, List<String>> byTag = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> path : paths.properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                JsonNode operation = method.getValue();
                String call = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                byTag.computeIfAbsent(operation.at("/tags/0").asText(), _ -> new ArrayList<>())
                        .add(route(call, operation));
            }
        }
        lines.addAll(List.of("", "## Routes"));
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

    private String route(String call, JsonNode operation) {
        String role =
                operation
                        .path("description")
                        .asText("open")
                        .replace(", bound to no queue", ", cluster-wide")
                        .replaceAll("Needs the role |\\.$", "");
        StringBuilder text = new StringBuilder(operation.get("summary").asText());
        for (JsonNode parameter : operation.get("parameters")) {
            String name = parameter.get("name").asText();
            String meaning = parameter.path("description").asText();
            boolean common = LIST_PARAMETERS.contains(name) || meaning.startsWith("page size");
            if (parameter.get("in").asText().equals("query") && !common) {
                text.append("<br>`%s`: %s".formatted(name, meaning));
            }
        }
        String json = "/content/application~1json/schema";
        return row(
                "`" + call + "`",
                role,
                text.toString(),
                type(operation.at("/requestBody" + json)),
                type(operation.at("/responses/2XX" + json)));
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
        lines.addAll(List.of("", "## Schemas", "", "A `?` marks a type that may be `null`."));
        schemas.forEachEntry((name, schema) -> {
            if (!isPage(name)) {
                table(
                        "### " + name,
                        schema.get("description").asText(),
                        "field",
                        "type",
                        "meaning");
                fields("", schema);
            }
        });
    }

    private void fields(String prefix, JsonNode object) {
        List<String> required =
                object.path("required").valueStream().map(JsonNode::asText).toList();
        boolean request = object.has("additionalProperties");
        object.path("properties")
                .forEachEntry((name, field) -> {
                    if (request
                            || !prefix.isEmpty()
                            || !name.matches("apiVersion|kind")
                            || !object.get("properties").has("apiVersion")) {
                        String mark =
                                required.contains(name)
                                        ? ", required"
                                        : field.has("x-optional") ? ", optional" : "";
                        field(
                                "`" + prefix + name + "`",
                                type(field) + mark,
                                field.path("description").asText());
                    }
                    fields(prefix + name + ".", field);
                    fields(prefix + name + "[].", field.path("items"));
                    fields(prefix + name + ".*.", field.path("additionalProperties"));
                    field.path("anyOf").forEach(form -> fields(prefix + name + ".", form));
                });
    }

    /// Neighbours of one type that need no explanation share a row.
    private void field(String name, String type, String meaning) {
        String end = " " + row(type, "");
        boolean joins = meaning.isEmpty() && lines.getLast().endsWith(end);
        String before = joins ? lines.removeLast().substring(2).replace(end, ", ") : "";
        lines.add(row(before + name, type, meaning));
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

    private void table(String heading, String introduction, String... columns) {
        lines.addAll(List.of("", heading, ""));
        if (!introduction.isEmpty()) {
            lines.addAll(List.of(introduction, ""));
        }
        lines.add(row(columns));
        lines.add("|" + " --- |".repeat(columns.length));
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |";
    }
}
