package io.stoker.gateway;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.PoolOptions;
import java.util.concurrent.Executor;

/// The gateway's one thread, with its timers and its connections to replicas.
final class EventLoop implements Executor {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int MAX_CONNECTIONS_TO_ONE = 10_000;
    private static final int MAX_HEADER_BYTES = 32 << 10;

    /// Below the 5 s after which llama.cpp and vLLM close an idle connection.
    private static final int KEEP_ALIVE_SECONDS = 3;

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
