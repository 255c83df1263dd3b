package io.stoker.server.listener;

import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds out how a request's head breaks the rules of HTTP.
public final class Violations {

    /// RFC 3986, section 3.2.2.
    private static final Pattern HOST =
            Pattern.compile("(?:[\\w.~%!$&'()*+,;=-]+|\\[[\\w.:%-]+])(?::\\d{0,5})?");

    private static final Pattern UNENCODED = Pattern.compile("[^!-~]|%(?!\\p{XDigit}{2})");

    private Violations() {}

    /// {@return what is wrong, without quoting the request: its headers may hold a token}
    public static Optional<String> of(HttpServerRequest request) {
        if (request.decoderResult().isFailure()) {
            return Optional.of(describe(request.decoderResult().cause()));
        }
        if (request.version() == null) {
            return Optional.of("the request line: expected HTTP/1.1 or HTTP/1.0");
        }
        if (UNENCODED.matcher(request.uri()).find()) {
            return Optional.of(
                    "URL: expected ASCII, with other bytes and % itself as % and two hexadecimal digits");
        }
        List<String> hosts = request.headers().getAll(HttpHeaders.HOST);
        if (hosts.size() != 1 || !HOST.matcher(hosts.getFirst()).matches()) {
            return Optional.of("Host: expected one such header, with HOST or HOST:PORT");
        }
        if (hasOtherThan(request, "Transfer-Encoding", "chunked")) {
            return Optional.of("Transfer-Encoding: expected chunked, or no such header");
        }
        if (hasOtherThan(request, "Content-Encoding", "identity")) {
            return Optional.of("Content-Encoding: not supported; send the body uncompressed");
        }
        return Optional.empty();
    }

    private static boolean hasOtherThan(HttpServerRequest request, String name, String value) {
        return request.headers().contains(name)
                && !request.headers().getAll(name).stream().allMatch(value::equalsIgnoreCase);
    }

    private static String describe(Throwable cause) {
        return switch (cause) {
            case TooLongHttpLineException _ ->
                    "the request line is over %d bytes"
                            .formatted(HttpLimits.MAX_REQUEST_LINE_BYTES);
            case TooLongHttpHeaderException _ ->
                    "the headers are over %d bytes".formatted(HttpLimits.MAX_HEADER_BYTES);
            default -> "the request is not valid HTTP";
        };
    }
}
