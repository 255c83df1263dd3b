package io.stoker.server.listener;

import java.time.Duration;

/// What clients may cost. The server closes a connection that exceeds a timeout. A handler itself
/// may take any time.
///
/// @param maxConnections open at once, counted from before the TLS handshake; further ones wait in
///   the kernel's backlog
/// @param headerTimeout from accepting a connection to the end of its first request's headers
/// @param idleTimeout from the end of a response to the end of the next request's headers
/// @param bodyTimeout from the end of the headers to the end of the body
/// @param writeTimeout for the socket to take the next 64 KiB of a response
public record HttpLimits(
        int maxConnections,
        Duration headerTimeout,
        Duration idleTimeout,
        Duration bodyTimeout,
        Duration writeTimeout) {

    /// The idle timeout is above that of common clients and proxies, so that they close first.
    public static final HttpLimits DEFAULT =
            new HttpLimits(
                    20_000,
                    Duration.ofSeconds(30),
                    Duration.ofMinutes(5),
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(60));

    static final int MAX_REQUEST_LINE_BYTES = 4 << 10;
    static final int MAX_HEADER_BYTES = 16 << 10;
}
