package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.ExecutionContextCustomizer;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.stoker.server.http.RecordedCluster.Call;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real requests and replies are valid by the schemas that `/openapi.json` gives their routes.
class SchemaConformanceTest {
    private static final SchemaRegistry VALIDATORS =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private static final String JSON = "/content/application~1json/schema";
    private static final Map<String, String> STREAMED =
            Map.of(
                    "hello",
                    "StreamHello",
                    "reset",
                    "StreamReset",
                    "jobs",
                    "JobChanges",
                    "job",
                    "RemovedJob",
                    "nodes",
                    "NodeChanges",
                    "faults",
                    "FaultChanges",
                    "events",
                    "EventBatch",
                    "layout",
                    "HeatmapLayout",
                    "heatmap",
                    "HeatmapCells");

    private static ApiTour tour;
    private static JsonNode api;

    @BeforeAll
    static void callEveryRoute(@TempDir Path auditFolder) throws IOException {
        tour = new ApiTour(auditFolder);
        api =
                tour.calls.stream()
                        .filter(call -> call.target().equals("/openapi.json"))
                        .findAny()
                        .orElseThrow()
                        .reply()
                        .json();
        // Published reply schemas allow unknown fields. Here each field must be described.
        for (JsonNode schema : api.findParents("properties")) {
            close(schema);
        }
    }

    private static void close(JsonNode schema) {
        ((ObjectNode) schema).put("additionalProperties", false);
        schema.get("properties").findParents("properties").forEach(SchemaConformanceTest::close);
    }

    @Test
    void repliesAreValid() {
        List<Call> json =
                tour.calls.stream()
                        .filter(call -> call.reply().header("content-type").contains("json"))
                        .filter(call -> !call.target().equals("/openapi.json"))
                        .toList();

        assertThat(json)
                .hasSizeGreaterThan(120)
                .allSatisfy(call ->
                        assertThat(errors(replySchema(call), call.reply().json()))
                                .as("%s %s", call.method(), call.target())
                                .isEmpty());
    }

    @Test
    void acceptedRequestsAreValid() throws IOException {
        List<Call> accepted =
                tour.calls.stream()
                        .filter(call -> !call.body().isEmpty() && call.reply().status() < 300)
                        .toList();

        assertThat(accepted).hasSizeGreaterThan(30);
        for (Call call : accepted) {
            JsonNode body = Json.read(call.body(), JsonNode.class);
            JsonNode schema =
                    body.has("jobs") && !call.target().startsWith("/api/v1/jobs/")
                            ? named("WorkflowFile")
                            : operation(call).at("/requestBody" + JSON);
            assertThat(schema.isMissingNode()).as("%s names no schema", call.target()).isFalse();
            assertThat(errors(schema, body)).as("%s %s", call.method(), call.target()).isEmpty();
        }
    }

    @Test
    void messagesOfTheStreamAreValid() throws IOException {
        assertThat(tour.streamed).isNotEmpty();
        for (String message : tour.streamed) {
            String[] parts = message.split(" ", 2);
            assertThat(errors(named(STREAMED.get(parts[0])), Json.read(parts[1], JsonNode.class)))
                    .as(parts[0])
                    .isEmpty();
        }
    }

    @Test
    void wrongTypesUnknownKeysAndMissingKeysAreFound() throws IOException {
        for (String job :
                List.of(
                        "{\"metadata\":{\"id\":\"1\"}}",
                        "{\"spec\":{\"held\":null}}",
                        "{\"spec\":{\"gpus\":{\"x\":1}}}",
                        "{\"status\":{\"startedAt\":\"soon\"}}")) {
            assertThat(errors(named("Job"), Json.read(job, JsonNode.class))).as(job).isNotEmpty();
        }
        assertThat(errors(named("NewReservation"), Json.object())).isNotEmpty();
    }

    private static JsonNode replySchema(Call call) {
        if (call.reply().status() >= 400) {
            return named("Problem");
        }
        JsonNode reply = call.reply().json();
        if (call.target().equals("/api/v1/jobs?dryRun")) {
            return named(reply.get("kind").asText().replace("Job", "JobDryRun"));
        }
        return operation(call).at("/responses/2XX" + JSON);
    }

    private static JsonNode operation(Call call) {
        String path = call.target().split("\\?")[0];
        return api.get("paths")
                .propertyStream()
                .filter(item -> path.matches(item.getKey().replaceAll("\\{[^}]+}", "[^/]+")))
                // A concrete path wins over a template.
                .min(Comparator.comparing(item -> item.getKey().endsWith("}")))
                .orElseThrow()
                .getValue()
                .get(call.method().toLowerCase(Locale.ROOT));
    }

    private static JsonNode named(String name) {
        return Json.object().put("$ref", "#/components/schemas/" + name);
    }

    private static List<String> errors(JsonNode reference, JsonNode value) {
        assertThat(reference.has("$ref")).as("the route names a schema").isTrue();
        ObjectNode schema = reference.deepCopy();
        schema.set("components", api.get("components"));
        ExecutionContextCustomizer checkFormats =
                (execution, _) ->
                        execution.executionConfig(config -> config.formatAssertionsEnabled(true));
        return VALIDATORS
                .getSchema(schema.toString())
                .validate(value.toString(), InputFormat.JSON, checkFormats)
                .stream()
                .map(Object::toString)
                .toList();
    }
}
