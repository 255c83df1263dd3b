package io.stoker.server.api.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.capacity.Realm;
import io.stoker.server.http.Route;
import io.stoker.server.http.TestServer;
import io.stoker.testing.Slow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The schema of each request has exactly the keys that its decoder knows, at every depth, so that
/// a generated client can say all that a job file can. The decoder's keys come from the decoder
/// itself: it lists them when it refuses an unknown one.
class RequestKeysTest {
    private static final String UNKNOWN = "no-such-key";

    private final TestServer server = new TestServer();
    private final JsonNode api = server.get("/openapi.json").json();
    private final List<String> compared = new ArrayList<>();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    @Slow
    void schemasHaveTheKeysOfTheDecoders() {
        server.cluster.join("1", Realm.REAL, 1);
        server.send("PUT", "/api/v1/services/1", "{\"name\":\"1\",\"run\":\"x\",\"replicas\":0}");
        server.send(
                "POST",
                "/api/v1/pools",
                "{\"name\":\"1\",\"max\":0,\"resume\":\"x\",\"suspend\":\"x\"}");
        server.send("POST", "/api/v1/jobs", "{\"run\":\"x\",\"held\":true}");
        server.send(
                "POST",
                "/api/v1/workflows",
                "{\"name\":\"1\",\"held\":true,\"jobs\":{\"a\":{\"run\":\"x\"}}}");
        for (Route route : server.routes()) {
            route.body()
                    .ifPresent(type -> {
                        JsonNode schema = api.at("/components/schemas").get(Schemas.nameOf(type));
                        assertThat(compare(route, List.of(), List.of(schema)))
                                .as("%s refuses unknown keys", route.template())
                                .isTrue();
                    });
        }

        assertThat(compared)
                .contains(
                        "/api/v1/jobs /topology/apart",
                        "/api/v1/jobs /retries/rules/0",
                        "/api/v1/jobs /roles/0/resources/gpus",
                        "/api/v1/jobs /time/deadline");
    }

    /// Compares the map at a path of the body, and all below it.
    ///
    /// @param path keys, and `0` for the first item of a list
    /// @param forms what the schema allows at the path
    /// @return whether the decoder reads a map with fixed keys there
    private boolean compare(Route route, List<String> path, List<JsonNode> forms) {
        Optional<List<String>> known = knownKeys(route, path);
        Optional<JsonNode> object =
                forms.stream()
                        .filter(form -> form.path("type").asText().equals("object"))
                        .findAny();
        String place = route.template() + " " + pointer(path);
        if (known.isEmpty()) {
            assertThat(object.filter(form -> form.has("properties"))).as(place).isEmpty();
            return false;
        }
        assertThat(object).as("%s is an object", place).isPresent();
        JsonNode properties = object.get().get("properties");
        if (properties == null) {
            assertThat(object.get().path("additionalProperties").asBoolean())
                    .as("%s takes any key", place)
                    .isTrue();
            return true;
        }
        assertThat(properties.propertyStream().map(Map.Entry::getKey))
                .as(place)
                .containsExactlyInAnyOrderElementsOf(known.get());
        compared.add(place);
        for (String key : known.get()) {
            List<JsonNode> below = forms(properties.get(key));
            compare(route, with(path, key), below);
            compare(
                    route,
                    with(with(path, key), "0"),
                    below.stream().flatMap(form -> forms(form.path("items")).stream()).toList());
        }
        return true;
    }

    private List<JsonNode> forms(JsonNode schema) {
        if (schema.has("$ref")) {
            return forms(api.at(schema.get("$ref").asText().substring(1)));
        }
        return schema.has("anyOf")
                ? schema.get("anyOf").valueStream().flatMap(one -> forms(one).stream()).toList()
                : List.of(schema);
    }

    private Optional<List<String>> knownKeys(Route route, List<String> path) {
        String body = "{\"%s\":1}".formatted(UNKNOWN);
        for (String key : path.reversed()) {
            body = key.equals("0") ? "[" + body + "]" : "{\"%s\":%s}".formatted(key, body);
        }
        // One more unknown key at the top, so that no request is ever accepted.
        String refused = "{\"other-%s\":1,%s".formatted(UNKNOWN, body.substring(1));
        String target =
                route.template().replace("{command}", "squeue").replaceAll("\\{[^}]+}", "1");
        return server.send(route.method(), target, refused)
                .json()
                .path("errors")
                .valueStream()
                .filter(error -> error.get("code").asText().equals("unknown_field"))
                .filter(error -> error.get("pointer").asText().equals(pointer(with(path, UNKNOWN))))
                .findAny()
                .map(error -> error.get("allowed").valueStream().map(JsonNode::asText).toList());
    }

    private static List<String> with(List<String> path, String key) {
        List<String> longer = new ArrayList<>(path);
        longer.add(key);
        return longer;
    }

    private static String pointer(List<String> path) {
        return "/" + String.join("/", path);
    }
}
