package io.stoker.gateway;

import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.PoolOptions;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The gateway's one thread, with its timers and its connections to replicas.
final class EventLoop implements Executor {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int MAX_CONNECTIONS_TO_ONE = 10_000;
    private static final int MAX_HEADER_BYTES = 32 << 10;

    /// Below the 5 s after which llama.cpp and vLLM close an idle connection.
    private static final int KEEP_ALIVE_SECONDS = 3;

    private static final Pattern TIMEOUT = Pattern.compile("timeout=(\\d{1,9})");

    private final Vertx vertx;
    private final Context context;
    private final HttpClient client;

    EventLoop(Vertx vertx) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setConnectTimeout(CONNECT_MILLIS)
                                .setKeepAliveTimeout(KEEP_ALIVE_SECONDS)
                                .setMaxHeaderSize(MAX_HEADER_BYTES)
                                .setTcpNoDelay(true),
                        new PoolOptions().setHttp1MaxSize(MAX_CONNECTIONS_TO_ONE));
    }

    /// Vert.x would replace its own idle time by that of an answer's `Keep-Alive`, and reuse a
    /// connection just as the engine closes it.
    static void limitKeepAlive(MultiMap headers) {
        if (headers.get(HttpHeaders.KEEP_ALIVE) instanceof String value) {
            Matcher timeout = TIMEOUT.matcher(value);
            int seconds =
                    timeout.find()
                            ? Math.clamp(
                                    Integer.parseInt(timeout.group(1)) - 1L, 1, KEEP_ALIVE_SECONDS)
                            : KEEP_ALIVE_SECONDS;
            headers.set(HttpHeaders.KEEP_ALIVE, "timeout=" + seconds);
        }
    }

    /// {@return milliseconds on a clock that never steps}
    static long now() {
        return System.nanoTime() / 1_000_000;
    }

    HttpClient client() {
        return client;
    }

    @Override
    public void execute(Runnable task) {
        context.runOnContext(_ -> task.run());
    }

    /// {@return the id of the timer}
    long after(long millis, Runnable task) {
        return vertx.setTimer(Math.max(1, millis), _ -> task.run());
    }

    void cancel(long timer) {
        vertx.cancelTimer(timer);
    }
}
