package io.stoker.client.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;

/// Sends requests with the JDK's HTTP client. That client has no timeout for reading a body.
///
/// @param http decides about TLS and proxies; its owner closes it
public record JdkTransport(HttpClient http) implements Transport {
    @Override
    public Answer send(URI server, Request request) throws IOException {
        HttpRequest.Builder builder =
                HttpRequest.newBuilder(server.resolve(request.pathAndQuery()))
                        .version(HttpClient.Version.HTTP_1_1)
                        .timeout(Duration.ofMillis(request.headerMillis()))
                        .method(
                                request.method(),
                                HttpRequest.BodyPublishers.ofByteArray(request.body()));
        request.headers().forEach(builder::header);
        try {
            HttpResponse<InputStream> response =
                    http.send(builder.build(), HttpResponse.BodyHandlers.ofInputStream());
            Map<String, String> headers = new LinkedHashMap<>();
            response.headers()
                    .map()
                    .forEach((name, values) ->
                            headers.put(name.toLowerCase(Locale.ROOT), values.getLast()));
            return new Answer(response.statusCode(), headers, response.body(), response.body());
        } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException failed) {
            throw new NotSent(failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
