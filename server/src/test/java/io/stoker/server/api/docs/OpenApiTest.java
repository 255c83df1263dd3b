package io.stoker.server.api.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.server.http.TestServer;
import io.stoker.server.http.TestServer.Got;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The description of the API agrees with the API, and its pages need no other host.
class OpenApiTest {

    private static TestServer server;
    private static JsonNode api;

    @BeforeAll
    static void open() {
        server = new TestServer();

        api = server.get("/openapi.json").json();
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @Test
    void describesEveryRouteOfTheGoldenFileWithItsRole() throws IOException {
        List<String> described = new ArrayList<>();
        for (String line :
                Files.readAllLines(Path.of("src/test/resources/golden/route-roles.txt"))) {
            String[] words = line.split(" ");
            if (!words[0].matches("/ui.*|/webjars.*|/docs/start.js")) {
                JsonNode operation =
                        api.get("paths").path(words[0]).path(words[1].toLowerCase(Locale.ROOT));
                assertThat(operation.path("summary").asText()).as(line).isNotBlank();
                assertThat(operation.path("description").asText("open"))
                        .as(line)
                        .contains(words[2]);
                described.add(operation.get("operationId").asText());
            }
        }

        assertThat(described).doesNotHaveDuplicates().hasSameSizeAs(api.findValues("operationId"));
        assertThat(api.get("openapi").asText()).isEqualTo("3.1.0");
    }

    @Test
    void refersOnlyToSchemasThatExist() {
        List<String> missing = new ArrayList<>();
        for (JsonNode reference : api.findValues("$ref")) {
            String name = reference.asText().substring("#/components/schemas/".length());
            if (!api.at("/components/schemas").has(name)) {
                missing.add(name);
            }
        }

        assertThat(missing).isEmpty();
    }

    @Test
    void servesItsDocumentationWithoutOtherHosts() {
        for (String path : List.of("/docs", "/redoc")) {
            Got page = server.get(path, "Accept", "text/html");
            assertThat(page.status()).isEqualTo(200);
            assertThat(page.header("content-type")).startsWith("text/html");
            assertThat(page.header("content-security-policy")).contains("default-src 'self'");
            assertThat(page.body()).doesNotContain("http://").doesNotContain("https://");
            Matcher files = Pattern.compile("(?:src|href)=\"(/[^\"]+)\"").matcher(page.body());
            int found = 0;
            while (files.find()) {
                Got file = server.get(files.group(1));
                assertThat(file.status()).as(files.group(1)).isEqualTo(200);
                if (files.group(1).startsWith("/webjars/")) {
                    assertThat(file.header("cache-control")).contains("immutable");
                }
                found++;
            }
            assertThat(found).isPositive();
        }
    }

    @Test
    void servesFilesWithTagsAndAnswersHead() {
        Got whole = server.get(DocsRoutes.REDOC);
        Got head = server.send("HEAD", DocsRoutes.REDOC, "");
        Got again = server.get(DocsRoutes.REDOC, "If-None-Match", whole.header("etag"));

        assertThat(head.status()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
        assertThat(head.header("content-length")).isEqualTo(whole.header("content-length"));
        assertThat(again.status()).isEqualTo(304);
        assertThat(server.get("/webjars/../../application.properties").status()).isIn(400, 404);
        assertThat(server.get("/webjars/%2e%2e/x.js").status()).isIn(400, 404);
    }
}
