package io.stoker.client.wire;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Map;

/// Sends one HTTP request. [HttpWire] starts fast, which suits a command; [JdkTransport] reuses
/// connections, which suits a program that runs for long.
public interface Transport {
    /// Sends the request and reads the answer up to its body.
    ///
    /// @throws NotSent when the server cannot have received the request
    Answer send(URI server, Request request) throws IOException;

    /// A request.
    ///
    /// @param pathAndQuery starts with `/`
    /// @param headerMillis timeout for the answer's headers
    /// @param bodyMillis timeout for each read of the body
    @RecordBuilder
    record Request(
            String method,
            String pathAndQuery,
            Map<String, String> headers,
            byte[] body,
            int headerMillis,
            int bodyMillis) {}

    /// An answer whose body is still to be read. The caller closes it.
    ///
    /// @param headers by lower-case name
    record Answer(int status, Map<String, String> headers, InputStream body, Closeable connection)
            implements AutoCloseable {
        String header(String name) {
            return headers.getOrDefault(name, "");
        }

        @Override
        public void close() throws IOException {
            connection.close();
        }
    }

    /// A failure before any of the request has left.
    final class NotSent extends IOException {
        private static final long serialVersionUID = 1;

        public NotSent(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }
}
