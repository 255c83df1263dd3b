package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.stoker.kubernetes.object.Call;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// HTTP requests to the apiserver. Nothing is retried here: the caller knows what may be repeated.
public final class ApiServer implements AutoCloseable {
    /// Stands for a kubeconfig where Stoker runs in a pod with a service account.
    public static final String IN_CLUSTER = "in-cluster";

    static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_SECONDS = 30;

    private final HttpClient http;
    private final String base;
    private final String namespace;

    /// @param retryMillis how long the server asks to be left alone
    public record Response(int status, byte[] body, long retryMillis) {
        public JsonNode json() throws IOException {
            return JSON.readTree(body);
        }

        public Call.Reply reply() {
            if (status / 100 == 2) {
                return new Call.Reply(status, "");
            }
            String text = new String(body, 0, Math.min(body.length, 500), StandardCharsets.UTF_8);
            try {
                text = json().path("message").asText(text);
            } catch (IOException plain) {
                text = text.strip();
            }
            return new Call.Reply(status, text);
        }
    }

    /// @throws IOException when the kubeconfig cannot be used; the message says why
    public ApiServer(String kubeconfig) throws IOException {
        if (kubeconfig.equals(IN_CLUSTER)
                ? System.getenv("KUBERNETES_SERVICE_HOST") == null
                : !Files.isReadable(Path.of(kubeconfig))) {
            throw new IOException(
                    "kubeconfig: expected a readable file, or %s inside a pod, found %s"
                            .formatted(IN_CLUSTER, kubeconfig));
        }
        try {
            Config config =
                    kubeconfig.equals(IN_CLUSTER)
                            ? Config.autoConfigure(null)
                            : Config.fromKubeconfig(new File(kubeconfig));
            if (!kubeconfig.equals(IN_CLUSTER) && config.getCurrentContext() == null) {
                throw new IllegalArgumentException(
                        "it has no current context; choose one with `kubectl config use-context`");
            }
            ClientKey.convertEllipticCurveKey(config);
            config.setRequestRetryBackoffLimit(0);
            config.setUserAgent("stoker");
            base = config.getMasterUrl().replaceFirst("/$", "");
            namespace = Objects.requireNonNullElse(config.getNamespace(), "default");
            http = new JdkHttpClientFactory().newBuilder(config).build();
        } catch (RuntimeException refused) {
            Throwable cause = Objects.requireNonNullElse(refused.getCause(), refused);
            String why =
                    cause instanceof NullPointerException
                            ? "it is empty or incomplete"
                            : String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
            throw new IOException(
                    "kubeconfig: %s cannot be used (%s); try it with `kubectl --kubeconfig FILE get nodes`"
                            .formatted(kubeconfig, why),
                    refused);
        }
    }

    /// {@return the namespace of the kubeconfig's context}
    public String namespace() {
        return namespace;
    }

    /// {@return the response; its status is 0 when none came}
    ///
    /// @param body JSON; for `PATCH` a strategic merge patch
    public CompletableFuture<Response> send(String method, String path, @Nullable JsonNode body) {
        HttpRequest.Builder request = request(path).timeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (body != null) {
            request.method(
                    method,
                    method.equals("PATCH")
                            ? "application/strategic-merge-patch+json"
                            : "application/json",
                    body.toString());
        }
        return http.sendAsync(request.build(), byte[].class)
                .orTimeout(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((response, failure) -> {
                    if (failure != null) {
                        String why =
                                "no answer from %s: %s"
                                        .formatted(
                                                base,
                                                Objects.requireNonNullElse(
                                                        failure.getCause(), failure));
                        return new Response(0, why.getBytes(StandardCharsets.UTF_8), 0);
                    }
                    String after = Objects.requireNonNullElse(response.header("Retry-After"), "");
                    return new Response(
                            response.code(),
                            Objects.requireNonNullElse(response.body(), new byte[0]),
                            after.matches("\\d{1,2}") ? 1_000 * Long.parseLong(after) : 0);
                });
    }

    /// Reads a response that has no end, and hands over each piece as it comes.
    CompletableFuture<HttpResponse<AsyncBody>> stream(String path, Consumer<ByteBuffer> reader) {
        return http.consumeBytes(
                request(path).forStreaming().build(),
                (pieces, body) -> {
                    pieces.forEach(reader);
                    body.consume();
                });
    }

    private HttpRequest.Builder request(String path) {
        return http.newHttpRequestBuilder().uri(base + path);
    }

    @Override
    public void close() {
        http.close();
    }
}
