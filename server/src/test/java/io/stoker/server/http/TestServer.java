package io.stoker.server.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.stoker.api.explain.WhatIfRequest;
import io.stoker.api.explain.WhatIfResult;
import io.stoker.model.edge.FileTree;
import io.stoker.model.image.StateImage;
import io.stoker.protocol.files.UploadStore;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.TestWaits;
import io.stoker.server.api.HttpFaces;
import io.stoker.server.api.log.SavedLogPeers;
import io.stoker.server.api.node.FaultInjector;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.pool.SavedLogFiles;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The faces of a [TestCluster] on a free port, and a client for them.
public final class TestServer implements AutoCloseable {

    public final TestCluster cluster;
    public final Metrics metrics;
    private final HttpFaces faces;
    private final Path data;
    private final HttpClient client = HttpClient.newHttpClient();

    public TestServer() {
        this(HttpConfig.loopback(FreePorts.next(), "1.2.3"), Optional.empty());
    }

    public TestServer(TestCluster cluster) {
        this(cluster, HttpConfig.loopback(FreePorts.next(), "1.2.3"), Optional.empty());
    }

    TestServer(HttpConfig config, Optional<FaultInjector> injector) {
        this(new TestCluster(), config, injector);
    }

    TestServer(TestCluster cluster, HttpConfig config, Optional<FaultInjector> injector) {
        this.cluster = cluster;
        this.metrics = Metrics.of(cluster.controller(), "1.2.3");
        try {
            data = Files.createTempDirectory("stoker-test-server");
            var keys = new EncryptionKeys(data);
            keys.store("ab".repeat(32));
            cluster.controller().encryptWith(keys);
            faces =
                    HttpFaces.start(
                            config,
                            cluster.controller(),
                            injector,
                            metrics,
                            TestServer::whatIf,
                            Optional.of(
                                    new UploadStore(
                                            data.resolve("uploads"),
                                            UploadStore.Limits.DEFAULT,
                                            Optional::empty)),
                            List.of(
                                    SavedLogPeers.route(
                                            new SavedLogFiles(data.resolve("saved-logs")))));
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    public String url(String path) {
        return "http://127.0.0.1:" + faces.port() + path;
    }

    public List<Route> routes() {
        return faces.routes();
    }

    int port() {
        return faces.port();
    }

    /// A reply with its body.
    public record Got(int status, String body, HttpResponse<?> raw) {
        public JsonNode json() {
            try {
                return JsonMapper.builder().build().readTree(body);
            } catch (IOException notJson) {
                throw new AssertionError("not JSON: " + body, notJson);
            }
        }

        public String header(String name) {
            return raw.headers().firstValue(name).orElse("");
        }
    }

    public Got get(String path, String... headers) {
        return send("GET", path, "", headers);
    }

    public Got post(String path, String body, String... headers) {
        return send("POST", path, body, headers);
    }

    public Got send(String method, String path, String body, String... headers) {
        HttpRequest.BodyPublisher publisher =
                body.isEmpty()
                        ? HttpRequest.BodyPublishers.noBody()
                        : HttpRequest.BodyPublishers.ofString(body);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url(path)))
                        .timeout(Duration.ofSeconds(20))
                        .method(method, publisher);
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response =
                    client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Got(response.statusCode(), response.body(), response);
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(method + " " + path, failed);
        }
    }

    /// {@return the number of a job that was accepted}
    public long submit(String body) {
        Got got = post("/api/v1/jobs", body, "Content-Type", "application/json");
        if (got.status() != 201) {
            throw new AssertionError(got.body());
        }
        return got.json().at("/metadata/id").asLong();
    }

    /// Waits for the controller, which works on a thread of its own.
    JsonNode until(String path, Predicate<JsonNode> enough) {
        return TestWaits.await().until(() -> get(path).json(), enough);
    }

    public JsonNode untilState(long job, String state) {
        return until(
                "/api/v1/jobs/" + job, node -> node.at("/status/state").asText().equals(state));
    }

    @Override
    public void close() {
        client.close();
        faces.close();
        metrics.close();
        cluster.close();
        try {
            FileTree.delete(data);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    /// Stands in for the simulator, which `dist` adds and tests.
    private static WhatIfResult whatIf(StateImage image, long now, WhatIfRequest request) {
        return new WhatIfResult(
                "stoker/v1",
                "WhatIf",
                "",
                1,
                "",
                false,
                List.of(
                        new WhatIfResult.Row(
                                "nodes",
                                "nodes",
                                "count",
                                (double) image.nodes().size(),
                                null,
                                false)));
    }
}
