package io.stoker.server.api.docs;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.api.ProblemDetails;
import io.stoker.server.access.Permission;
import io.stoker.server.http.Json;
import io.stoker.server.http.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The route table written down as OpenAPI 3.1. Paths come from the routes themselves, so they
/// cannot drift; [Schemas] makes the schemas from their records.
final class OpenApi {

    private final String version;

    private final Schemas schemas = new Schemas();

    OpenApi(String version) {
        this.version = version;
    }

    ObjectNode describe(List<Route> routes) {
        ObjectNode node = Json.object().put("openapi", "3.1.0");
        node.putObject("info")
                .put("title", "Stoker")
                .put("version", version)
                .put(
                        "description",
                        "GPU cluster orchestrator: jobs, queues, nodes, GPUs, faults, and one live stream.");
        node.putArray("servers").addObject().put("url", "/");
        ObjectNode paths = node.putObject("paths");
        for (Route route : routes) {
            if (!route.tag().isEmpty()) {
                String path = route.template().replace("...}", "}");
                ObjectNode item = (ObjectNode) paths.get(path);
                ObjectNode holder = item == null ? paths.putObject(path) : item;
                holder.set(route.method().toLowerCase(Locale.ROOT), operation(route));
            }
        }
        ObjectNode components = node.putObject("components");
        components.set("schemas", Json.tree(schemas.named()));
        components
                .putObject("securitySchemes")
                .putObject("bearer")
                .put("type", "http")
                .put("scheme", "bearer");
        return node;
    }

    /// Says who may call, where not everybody may.
    private static void access(ObjectNode node, Permission needed) {
        node.put(
                "description",
                "Needs the role %s%s."
                        .formatted(
                                needed.least().word(),
                                needed.whole() ? ", bound to no queue" : ""));
        ArrayNode security = node.putArray("security");
        security.addObject();
        security.addObject().putArray("bearer");
    }

    private ObjectNode operation(Route route) {
        ObjectNode node =
                Json.object()
                        .put("operationId", operationId(route))
                        .put("summary", route.summary());
        node.putArray("tags").add(route.tag());
        route.permission().ifPresent(needed -> access(node, needed));
        ArrayNode parameters = node.putArray("parameters");
        for (String name : route.pathNames()) {
            ObjectNode parameter =
                    parameters
                            .addObject()
                            .put("name", name)
                            .put("in", "path")
                            .put("required", true);
            parameter.putObject("schema").put("type", "string");
        }
        for (Route.Parameter query : route.parameters()) {
            ObjectNode parameter =
                    parameters
                            .addObject()
                            .put("name", query.name())
                            .put("in", "query")
                            .put("description", query.description());
            parameter.putObject("schema").put("type", query.type());
        }
        if (route.method().equals("POST")) {
            ObjectNode key =
                    parameters
                            .addObject()
                            .put("name", "Idempotency-Key")
                            .put("in", "header")
                            .put("description", "makes a repeat of this request safe");
            key.putObject("schema").put("type", "string").put("maxLength", 255);
        }
        if (!route.method().equals("GET")
                && (!route.method().equals("POST") || !route.pathNames().isEmpty())) {
            parameters
                    .addObject()
                    .put("name", "If-Match")
                    .put("in", "header")
                    .put(
                            "description",
                            "a resourceVersion; 412 if the stored resource has changed since")
                    .putObject("schema")
                    .put("type", "string");
        }
        route.body()
                .ifPresent(body -> {
                    ObjectNode content = node.putObject("requestBody").putObject("content");
                    content.putObject("application/json").set("schema", schemas.reference(body));
                    if (route.acceptsYaml()) {
                        content.putObject("application/yaml")
                                .set("schema", schemas.reference(body));
                    }
                });
        responses(node.putObject("responses"), route);
        return node;
    }

    private void responses(ObjectNode responses, Route route) {
        route.otherReplies().forEach(schemas::reference);
        String others =
                route.otherReplies().stream()
                        .map(Schemas::nameOf)
                        .collect(Collectors.joining(", "));
        ObjectNode good =
                responses
                        .putObject("2XX")
                        .put(
                                "description",
                                others.isEmpty()
                                        ? "Done"
                                        : "Done. Depending on the request: " + others);
        route.reply()
                .map(type -> route.isList() ? schemas.pageOf(type) : schemas.reference(type))
                .ifPresent(schema ->
                        good.putObject("content")
                                .putObject("application/json")
                                .set("schema", schema));
        responses
                .putObject("default")
                .put("description", "An error in the format of RFC 9457")
                .putObject("content")
                .putObject("application/problem+json")
                .set("schema", schemas.reference(ProblemDetails.class));
    }

    private static String operationId(Route route) {
        List<String> words = new ArrayList<>();
        words.add(route.method().toLowerCase(Locale.ROOT));
        for (String part : route.template().split("/")) {
            if (part.startsWith("{")) {
                words.add("by_" + Route.nameOf(part));
            } else if (!part.isEmpty()) {
                words.add(part.replaceAll("[^A-Za-z0-9]", "_"));
            }
        }
        return String.join("_", words);
    }
}
