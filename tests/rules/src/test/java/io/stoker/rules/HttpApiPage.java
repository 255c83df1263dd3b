package io.stoker.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.stoker.server.api.HttpFaces;
import io.stoker.server.api.explain.WhatIfRunner;
import io.stoker.server.api.log.SavedLogPeers;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.pool.SavedLogFiles;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.shell.ShellConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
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

    /// A query parameter that this many routes describe alike is explained once.
    private static final int MIN_SHARING_ROUTES = 3;

    /// Tags with fewer routes share one table.
    private static final int MIN_ROUTES_OF_TABLE = 4;

    /// A shorter explanation is repeated instead of linked to.
    private static final int MIN_LINKED_CHARS = 50;

    /// Schemas whose keys another page explains.
    private static final Map<String, String> OTHER_PAGES =
            Map.of(
                    "JobFile",
                    "job-file.md",
                    "GpuSelection",
                    "job-file.md",
                    "RetryPolicy",
                    "job-file.md",
                    "ServiceFile",
                    "service-file.md");

    private final List<String> lines = new ArrayList<>();

    private final Map<JsonNode, String> listedObjects = new HashMap<>();

    /// For a field with its explanation, or a route's parameters, where they were first listed.
    private final Map<String, String> firstListed = new HashMap<>();

    private final JsonNode schemas;

    private HttpApiPage(JsonNode schemas) {
        this.schemas = schemas;
    }

    /// {@return the page, with the head of its present text}
    static String of(String present) throws IOException {
        String head = present.substring(0, present.indexOf("<!-- Made from the code"));
        JsonNode api = fetch("/openapi.json");
        HttpApiPage page = new HttpApiPage(api.at("/components/schemas"));
        page.lines.add(head + ReferencePages.MADE);
        page.routes(api.get("paths"));
        page.errors(fetch("/problems").get("problems"));
        page.schemas();
        return String.join("\n", page.lines) + "\n";
    }

    /// {@return the reply of a new server}
    static JsonNode fetch(String path) throws IOException {
        try (LiveShell shell = LiveShell.start(ShellConfig.DEFAULT, InstantSource.system());
                Metrics metrics = Metrics.of(shell, "0");
                HttpFaces server =
                        HttpFaces.start(
                                HttpConfig.loopback(0, "0"),
                                shell,
                                Optional.empty(),
                                metrics,
                                WhatIfRunner.NONE,
                                Optional.empty(),
                                List.of(
                                        SavedLogPeers.route(
                                                new SavedLogFiles(
                                                        Path.of("target/no-saved-logs")))))) {
            URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
            try (InputStream in = uri.toURL().openStream()) {
                return new JsonMapper().readTree(in);
            }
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
        List<String> others = new ArrayList<>();
        byTag.forEach((tag, rows) -> {
            if (rows.size() < MIN_ROUTES_OF_TABLE) {
                others.addAll(rows);
            } else {
                routeTable(tag.toLowerCase(Locale.ROOT), rows);
            }
        });
        routeTable("others", others);
    }

    private void routeTable(String title, List<String> rows) {
        table("### Routes: " + title, "", "route and body", "role", "what it does", "reply");
        lines.addAll(rows);
    }

    private String route(String call, JsonNode operation, List<String> shared) {
        String role =
                operation
                        .path("description")
                        .asText("open")
                        .replace(", bound to no queue", ", cluster-wide")
                        .replaceAll("Needs the role |\\.$", "");
        StringBuilder text = new StringBuilder();
        for (String parameter : parameters(operation)) {
            text.append("<br>")
                    .append(shared.contains(parameter) ? parameter.split(":")[0] : parameter);
        }
        String json = "/content/application~1json/schema";
        String body = type(operation.at("/requestBody" + json));
        String first =
                text.length() < 2 * MIN_LINKED_CHARS
                        ? null
                        : firstListed.putIfAbsent(text.toString(), call);
        return row(
                "`" + call + "`" + (body.isEmpty() ? "" : " " + body),
                role,
                operation.get("summary").asText()
                        + (first == null
                                ? text
                                : "<br>The parameters are those of `" + first + "`"),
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
        List<String> unknown = new ArrayList<>();
        for (JsonNode one : problems) {
            String code = one.get("code").asText();
            if (one.get("status").asInt() == 404 && code.matches("unknown_(?!file|decision).*")) {
                unknown.add("`" + code + "`");
                continue;
            }
            lines.add(
                    row(
                            "`" + code + "`",
                            one.get("status").asText(),
                            one.get("title").asText(),
                            one.get("help").asText()));
        }
        lines.add(
                row(
                        String.join(", ", unknown),
                        "404",
                        "It does not exist",
                        "The reply's `help` says how to list those that do."));
    }

    private void schemas() {
        section(
                "## Schemas",
                "A `?` marks a type that may be `null`. Fields on a line without a type are strings, or objects if others are indented below them.");
        lines.add("The fields of a list's or map's items are indented too.");
        schemas.forEachEntry((name, schema) -> {
            if (!isPage(name) && !OTHER_PAGES.containsKey(name)) {
                section("### " + name, schema.get("description").asText());
                lines.addAll(fields(name, "", schema));
            }
        });
    }

    /// {@return a list item for each field of an object, with nested fields indented} Fields
    /// without an explanation share the first item, by type, and neighbours with the same one share
    /// theirs.
    private List<String> fields(String schema, String prefix, JsonNode object) {
        List<String> required =
                object.path("required").valueStream().map(JsonNode::asText).toList();
        boolean resource =
                prefix.isEmpty()
                        && !object.has("additionalProperties")
                        && object.path("properties").has("apiVersion");
        List<String> items = new ArrayList<>();
        Map<String, List<String>> unexplained = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : object.path("properties").properties()) {
            String name = entry.getKey();
            JsonNode field = entry.getValue();
            if (resource && name.matches("apiVersion|kind")) {
                continue;
            }
            String meaning = meaning(schema, name, field);
            List<String> nested = nested(schema, prefix + name, field);
            String shown = shownType(field, required.contains(name), !nested.isEmpty());
            String end = shown + (meaning.isEmpty() ? "" : ": " + meaning);
            if (nested.isEmpty() && meaning.isEmpty()) {
                unexplained.computeIfAbsent(shown, _ -> new ArrayList<>()).add("`" + name + "`");
            } else if (nested.isEmpty()
                    && !items.isEmpty()
                    && items.getLast().matches("- .*" + Pattern.quote(end))) {
                items.add(items.removeLast().replace(end, ", `" + name + "`" + end));
            } else {
                items.add("- `" + name + "`" + end);
            }
            nested.forEach(item -> items.add("  " + item));
        }
        if (!unexplained.isEmpty()) {
            items.addFirst(
                    unexplained.entrySet().stream()
                            .map(one -> String.join(", ", one.getValue()) + one.getKey())
                            .collect(Collectors.joining("; ", "- ", "")));
        }
        items.replaceAll(item -> item.replaceFirst("^(- [^(:]+) \\(string\\)(?=:|$)", "$1"));
        return items;
    }

    private String shownType(JsonNode field, boolean required, boolean hasFields) {
        String optional = field.has("x-optional") ? ", optional" : "";
        String shown = " (" + type(field) + (required ? ", required" : optional) + ")";
        return hasFields ? shown.replace(" (object)", "").replace(" of object", "") : shown;
    }

    private String meaning(String schema, String name, JsonNode field) {
        String meaning = field.path("description").asText();
        String first = firstListed.computeIfAbsent(name + ": " + meaning, _ -> schema);
        return first.equals(schema) || meaning.length() < MIN_LINKED_CHARS
                ? meaning
                : "as in " + link(first);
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
                : "[%s](%s)"
                        .formatted(
                                name,
                                OTHER_PAGES.getOrDefault(
                                        name, "#" + name.toLowerCase(Locale.ROOT)));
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
