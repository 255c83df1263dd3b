package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.stoker.kubernetes.object.Call;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// HTTP requests to the apiserver. Only a 401 is retried here: for the rest, the caller knows what
/// may be repeated.
public final class ApiServer implements AutoCloseable {
    /// Stands for a kubeconfig where Stoker runs in a pod with a service account.
    public static final String IN_CLUSTER = "in-cluster";

    static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_SECONDS = 30;
    private static final int MAX_REFUSAL_BYTES = 65_536;

    private final Logins logins;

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
            logins = new Logins(kubeconfig);
        } catch (IOException | GeneralSecurityException | RuntimeException refused) {
            throw Logins.unusable(kubeconfig, refused);
        }
    }

    /// {@return the namespace of the kubeconfig's context}
    public String namespace() {
        return logins.namespace();
    }

    /// {@return the response; its status is 0 when none came}
    ///
    /// @param body JSON; for `PATCH` a merge patch, strategic for built-in kinds
    public CompletableFuture<Response> send(String method, String path, @Nullable JsonNode body) {
        return withLogin(login -> exchange(login, method, path, body))
                .orTimeout(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((response, failure) -> {
                    if (failure != null) {
                        return unanswered(failure);
                    }
                    String after = Objects.requireNonNullElse(response.header("Retry-After"), "");
                    return new Response(
                            response.code(),
                            Objects.requireNonNullElse(response.body(), new byte[0]),
                            after.matches("\\d{1,2}") ? 1_000 * Long.parseLong(after) : 0);
                });
    }

    private Response unanswered(Throwable failure) {
        String why =
                "no answer from %s: %s"
                        .formatted(
                                logins.server(),
                                Objects.requireNonNullElse(failure.getCause(), failure));
        return new Response(0, why.getBytes(StandardCharsets.UTF_8), 0);
    }

    /// Hands over a response of any length piece by piece, until the reader returns false.
    ///
    /// @return as [#send], but only a refusal has a body
    CompletableFuture<Response> read(String path, Predicate<ByteBuffer> reader) {
        var result = new CompletableFuture<Response>();
        var status = new AtomicInteger();
        var refusal = new ByteArrayOutputStream();
        Consumer<ByteBuffer> pieces =
                piece -> {
                    if (status.get() != 200) {
                        while (piece.hasRemaining() && refusal.size() < MAX_REFUSAL_BYTES) {
                            refusal.write(piece.get());
                        }
                    } else if (!reader.test(piece)) {
                        result.complete(new Response(200, new byte[0], 0));
                    }
                };
        var _ =
                stream(path, pieces)
                        .thenCompose(response -> {
                            AsyncBody body = response.body();
                            status.set(response.code());
                            var _ = result.whenComplete((_, _) -> body.cancel());
                            if (response.code() == 401) {
                                // Its body has been cancelled.
                                refusal.writeBytes("Unauthorized".getBytes(StandardCharsets.UTF_8));
                                return CompletableFuture.<Void>completedFuture(null);
                            }
                            body.consume();
                            return body.done();
                        })
                        .whenComplete((_, failure) ->
                                result.complete(
                                        failure == null
                                                ? new Response(
                                                        status.get(), refusal.toByteArray(), 0)
                                                : unanswered(failure)));
        return result.orTimeout(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(this::unanswered);
    }

    /// Reads a response that has no end, and hands over each piece as it comes.
    CompletableFuture<HttpResponse<AsyncBody>> stream(String path, Consumer<ByteBuffer> reader) {
        return withLogin(login ->
                login.http()
                        .consumeBytes(
                                login.request(path).forStreaming().build(),
                                (pieces, body) -> {
                                    pieces.forEach(reader);
                                    body.consume();
                                }));
    }

    private static CompletableFuture<HttpResponse<byte[]>> exchange(
            Logins.Login login, String method, String path, @Nullable JsonNode body) {
        HttpRequest.Builder request =
                login.request(path).timeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (body != null) {
            request.method(
                    method,
                    method.equals("PATCH") ? patchType(path) : "application/json",
                    body.toString());
        }
        return login.http().sendAsync(request.build(), byte[].class);
    }

    private static String patchType(String path) {
        return path.startsWith(VolcanoStatus.API)
                ? "application/merge-patch+json"
                : "application/strategic-merge-patch+json";
    }

    private <T> CompletableFuture<HttpResponse<T>> withLogin(
            Function<Logins.Login, CompletableFuture<HttpResponse<T>>> call) {
        return logins.get(null)
                .thenCompose(login ->
                        call.apply(login)
                                .thenCompose(response -> repeatIfRefused(login, response, call)));
    }

    /// The apiserver has done nothing for a request that got a 401.
    private <T> CompletableFuture<HttpResponse<T>> repeatIfRefused(
            Logins.Login used,
            HttpResponse<T> response,
            Function<Logins.Login, CompletableFuture<HttpResponse<T>>> call) {
        var same = CompletableFuture.completedFuture(response);
        if (response.code() != 401) {
            return same;
        }
        if (response.body() instanceof AsyncBody unread) {
            unread.cancel();
        }
        return logins.get(used).thenCompose(login -> login.equals(used) ? same : call.apply(login));
    }

    @Override
    public void close() {
        logins.close();
    }
}
