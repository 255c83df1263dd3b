package io.stoker.gateway.engine;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The gateway's own requests to one replica. They count as no load. Belongs to the event loop.
///
/// @param key the engine's; null for none
public record EngineClient(HttpClient client, SocketAddress address, @Nullable String key) {
    private static final long TIMEOUT_SECONDS = 5;

    /// {@return the body} Fails unless the whole answer comes in time, with the status 200.
    public Future<Buffer> get(String path, int maxBytes) {
        RequestOptions options =
                new RequestOptions()
                        .setServer(address)
                        .setHost(address.host())
                        .setPort(address.port())
                        .setURI(path)
                        .putHeader("User-Agent", "stoker-gateway")
                        // An idle connection would occupy one of the engine's threads.
                        .putHeader("Connection", "close");
        if (key != null) {
            options.putHeader("Authorization", "Bearer " + key);
        }
        return client.request(options).compose(request -> send(request, maxBytes));
    }

    private static Future<Buffer> send(HttpClientRequest request, int maxBytes) {
        request.exceptionHandler(_ -> {});
        request.connection().exceptionHandler(_ -> {});
        return request.send()
                .compose(response -> read(response, maxBytes))
                .timeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .onFailure(_ -> request.reset());
    }

    private static Future<Buffer> read(HttpClientResponse response, int maxBytes) {
        Promise<Buffer> whole = Promise.promise();
        Buffer body = Buffer.buffer();
        response.exceptionHandler(whole::tryFail);
        response.handler(chunk -> {
            if (body.length() + chunk.length() > maxBytes) {
                whole.tryFail("the answer is over %d bytes".formatted(maxBytes));
            } else {
                body.appendBuffer(chunk);
            }
        });
        response.endHandler(_ -> {
            if (response.statusCode() == 200) {
                whole.tryComplete(body);
            } else {
                whole.tryFail("the status is " + response.statusCode());
            }
        });
        return whole.future();
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
