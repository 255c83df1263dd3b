package io.stoker.bench.gateway;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

/// A replica that costs almost nothing, so that the proxy before it is what gets measured.
public final class StandInReplica {
    static final int TOKENS = 100;
    static final String TOKEN = "data: {\"choices\":[{\"delta\":{\"content\":\"token\"}}]}\n\n";
    private static final long TOKEN_MILLIS = 100;

    private final Vertx vertx = Vertx.vertx();
    private final Buffer answer = Buffer.buffer("x".repeat(1_024));

    private StandInReplica() {}

    /// @param arguments the port
    public static void main(String[] arguments) {
        StandInReplica replica = new StandInReplica();
        replica.vertx
                .createHttpServer(
                        new HttpServerOptions()
                                .setAcceptBacklog(4_096)
                                .setHttp2ClearTextEnabled(false))
                .requestHandler(request -> request.endHandler(_ -> replica.answer(request)))
                .listen(Integer.parseInt(arguments[0]), "127.0.0.1");
    }

    private void answer(HttpServerRequest request) {
        HttpServerResponse response = request.response();
        switch (request.uri()) {
            case "/pid" -> response.end(Long.toString(ProcessHandle.current().pid()));
            case "/stream" -> stream(response.setChunked(true), TOKENS);
            case "/stall" -> {}
            default -> response.end(answer);
        }
    }

    private void stream(HttpServerResponse response, int left) {
        if (left == 0) {
            response.end();
        } else if (!response.closed()) {
            response.write(TOKEN);
            vertx.setTimer(TOKEN_MILLIS, _ -> stream(response, left - 1));
        }
    }
}
