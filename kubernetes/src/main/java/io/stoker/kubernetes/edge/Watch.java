package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists one kind of object and follows its changes, on a virtual thread, through expired watches
/// and restarts of the apiserver. An informer would hide whether it is connected, and would keep
/// every object whole.
final class Watch<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);
    private static final int WATCH_SECONDS = 60;
    private static final long ABSENT_MILLIS = 15_000;

    /// How long an optional kind may leave a request unanswered before Stoker goes on without it.
    private static final long PATIENCE_MILLIS = 5_000;

    private final ApiServer api;
    private final List<String> paths;
    private final long absentMillis;
    private final boolean optional;
    private final Function<JsonNode, T> read;
    private final Listener<T> listener;
    private final Thread thread = Thread.ofVirtual().name("kubernetes-watch").unstarted(this::run);
    private volatile String version = "";
    private String problem = "";
    private String path;

    /// Whether the listener may have objects from an earlier list.
    private boolean listed;

    interface Listener<T> {
        void listed(List<T> all);

        void changed(T object, boolean deleted);

        /// @param current whether changes arrive; also true while an optional kind is away, because
        ///   nothing waits for that
        void current(boolean current);
    }

    /// @param path may list versions, as in `/apis/group/{v1,v1beta1}/things`; the first that is
    ///   served is used
    /// @param optional whether Stoker goes on, with the objects that it knows, when the kind cannot
    ///   be read
    Watch(
            ApiServer api,
            String path,
            boolean optional,
            Function<JsonNode, T> read,
            Listener<T> listener) {
        this(api, path, optional, read, listener, ABSENT_MILLIS);
    }

    /// @param absentMillis the pause before asking again for a kind that is missing or forbidden
    Watch(
            ApiServer api,
            String path,
            boolean optional,
            Function<JsonNode, T> read,
            Listener<T> listener,
            long absentMillis) {
        String[] parts = path.split("[{}]");
        this.api = api;
        this.paths =
                parts.length == 1
                        ? List.of(path)
                        : Arrays.stream(parts[1].split(","))
                                .map(one -> parts[0] + one + parts[2])
                                .toList();
        this.path = paths.getFirst();
        this.absentMillis = absentMillis;
        this.optional = optional;
        this.read = read;
        this.listener = listener;
    }

    Watch<T> start() {
        thread.start();
        return this;
    }

    private void run() {
        try {
            for (int failures = 0; ; ) {
                long began = System.nanoTime();
                try {
                    if (version.isEmpty() && !list()) {
                        Thread.sleep(absentMillis);
                        continue;
                    }
                    follow();
                } catch (IOException
                        | ExecutionException
                        | TimeoutException
                        | RuntimeException failed) {
                    report(String.valueOf(Objects.requireNonNullElse(failed.getMessage(), failed)));
                    listener.current(optional);
                    // A list is a consistent view at once; a resumed watch would be behind for a
                    // while.
                    version = "";
                }
                failures =
                        System.nanoTime() - began > TimeUnit.SECONDS.toNanos(10) ? 0 : failures + 1;
                Thread.sleep(failures == 0 ? 0 : 100L << Math.min(failures, 5));
            }
        } catch (InterruptedException closed) {
            LOG.debug("the watch of {} was closed", path);
        }
    }

    private void report(String why) {
        if (!why.equals(problem) && !why.isEmpty()) {
            LOG.warn("Kubernetes: cannot watch {}, and will try again: {}", path, why);
        } else if (!why.equals(problem)) {
            LOG.info("Kubernetes: watching {} again", path);
        }
        problem = why;
    }

    /// {@return false when an optional kind cannot be had}
    private boolean list() throws IOException, InterruptedException, ExecutionException {
        ApiServer.Response response = firstPage();
        if (optional && (response.status() == 404 || response.status() == 403)) {
            report(response.status() == 403 ? response.reply().message() : "");
            if (!listed) {
                listener.listed(List.of());
            }
            // A starting apiserver may not know a custom kind yet, so only a second 404 means that
            // it was removed.
            listed &= response.status() == 403;
            listener.current(true);
            return false;
        }
        List<T> all = new ArrayList<>();
        while (response.status() == 200) {
            JsonNode page = response.json();
            page.path("items").forEach(item -> all.add(read.apply(item)));
            String next = page.at("/metadata/continue").asText();
            if (next.isEmpty()) {
                version = page.at("/metadata/resourceVersion").asText();
                listed = true;
                listener.listed(all);
                return true;
            }
            response = page(next);
        }
        listener.current(optional);
        Thread.sleep(response.retryMillis());
        throw new IOException(response.reply().message());
    }

    private ApiServer.Response firstPage() throws InterruptedException, ExecutionException {
        for (int i = 0; ; i++) {
            path = paths.get(i);
            ApiServer.Response response = page("");
            if (response.status() != 404 || i == paths.size() - 1) {
                return response;
            }
        }
    }

    private ApiServer.Response page(String next) throws InterruptedException, ExecutionException {
        CompletableFuture<ApiServer.Response> response =
                api.send(
                        "GET",
                        path
                                + "?limit=500&continue="
                                + URLEncoder.encode(next, StandardCharsets.UTF_8),
                        null);
        try {
            return response.get(Math.min(PATIENCE_MILLIS, absentMillis), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
            listener.current(optional);
            return response.get();
        }
    }

    private void follow()
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        var line = new ByteArrayOutputStream();
        var failure = new CompletableFuture<Void>();
        HttpResponse<AsyncBody> response =
                api.stream(
                                "%s?watch=1&allowWatchBookmarks=true&timeoutSeconds=%d&resourceVersion=%s"
                                        .formatted(path, WATCH_SECONDS, version),
                                piece -> take(piece, line, failure))
                        .get(30, TimeUnit.SECONDS);
        try {
            if (response.code() != 200) {
                throw new IOException(
                        "the apiserver answered %d%s"
                                .formatted(
                                        response.code(),
                                        response.code() == 403 ? "; grant the verb watch" : ""));
            }
            report("");
            listener.current(true);
            response.body().consume();
            CompletableFuture.anyOf(failure, response.body().done())
                    .get(WATCH_SECONDS + 30, TimeUnit.SECONDS);
        } finally {
            failure.complete(null);
            response.body().cancel();
        }
    }

    /// Each event is one line.
    private void take(
            ByteBuffer piece, ByteArrayOutputStream line, CompletableFuture<Void> failure) {
        byte[] bytes = new byte[piece.remaining()];
        piece.get(bytes);
        int from = 0;
        try {
            for (int i = 0; i < bytes.length && !failure.isDone(); i++) {
                if (bytes[i] == '\n') {
                    line.write(bytes, from, i - from);
                    event(ApiServer.JSON.readTree(line.toByteArray()));
                    line.reset();
                    from = i + 1;
                }
            }
            line.write(bytes, from, bytes.length - from);
        } catch (IOException | RuntimeException failed) {
            failure.completeExceptionally(failed);
        }
    }

    private void event(JsonNode event) throws IOException {
        JsonNode object = event.path("object");
        String type = event.path("type").asText();
        if (type.equals("ERROR")) {
            throw new IOException(object.path("message").asText());
        }
        if (!type.equals("BOOKMARK")) {
            listener.changed(read.apply(object), type.equals("DELETED"));
        }
        version = object.path("metadata").path("resourceVersion").asText();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
