package io.stoker.server.http;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.api.Parts;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.server.access.Caller;
import io.stoker.server.access.Identity;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// What a handler answers.
public sealed interface Reply {

    /// {@return the HTTP status}
    int status();

    /// {@return headers beside the content's type and length}
    Map<String, String> headers();

    /// A reply that is there as a whole.
    record Full(int status, String contentType, byte[] body, Map<String, String> headers)
            implements Reply {

        /// {@return the same reply with one more header}
        public Full with(String name, String value) {
            Map<String, String> more = new LinkedHashMap<>(headers);
            more.put(name, value);
            return new Full(status, contentType, body, more);
        }
    }

    /// A reply that is written over time.
    @RecordBuilder
    record Live(int status, String contentType, Map<String, String> headers, Writer writer)
            implements Reply {

        /// {@return the same reply with one more header}
        public Live with(String name, String value) {
            Map<String, String> more = new LinkedHashMap<>(headers);
            more.put(name, value);
            return ReplyLiveBuilder.builder(this).headers(more).build();
        }

        /// {@return the same reply, written while `who` is served}
        public Live within(Caller caller, Identity who) {
            Writer served =
                    out -> {
                        Optional<IOException> broken =
                                caller.as(
                                        who,
                                        () -> {
                                            try {
                                                writer.write(out);
                                                return Optional.empty();
                                            } catch (IOException callerIsGone) {
                                                return Optional.of(callerIsGone);
                                            }
                                        });
                        if (broken.isPresent()) {
                            throw broken.get();
                        }
                    };
            return ReplyLiveBuilder.builder(this).writer(served).build();
        }
    }

    /// Writes a live reply until it is over or the caller is gone.
    @FunctionalInterface
    interface Writer {
        void write(OutputStream out) throws IOException;
    }

    /// {@return a JSON reply with 200}
    static Full json(Record value) {
        return json(200, value);
    }

    /// {@return a JSON reply}
    static Full json(int status, Object value) {
        return new Full(status, "application/json", Json.bytes(value), Map.of());
    }

    /// {@return a reply of [Parts] with 200}
    static Full parts(String contentType, Record head, List<byte[]> rest) {
        return new Full(200, contentType, Parts.join(Json.bytes(head), rest), Map.of());
    }

    /// {@return a text reply with 200}
    static Full text(String contentType, String text) {
        return new Full(200, contentType, text.getBytes(StandardCharsets.UTF_8), Map.of());
    }

    /// {@return a user's bytes, which a browser saves and never renders}
    static Live attachment(String name, Writer writer) {
        String encoded =
                URLEncoder.encode(name, StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("*", "%2A");
        return new Live(
                200,
                "application/octet-stream",
                Map.of(
                        "Content-Disposition",
                        "attachment; filename*=UTF-8''" + encoded,
                        "Content-Security-Policy",
                        "sandbox; default-src 'none'"),
                writer);
    }

    /// {@return a reply without a body}
    static Full empty(int status) {
        return new Full(status, "", new byte[0], Map.of());
    }

    /// {@return an error reply}
    static Full problem(Problem problem, String instance, String requestId) {
        Full reply =
                new Full(
                        problem.status(),
                        "application/problem+json",
                        Json.bytes(problem.json(instance, requestId)),
                        Map.of());
        return problem.retryAfterSeconds() > 0
                ? reply.with("Retry-After", Integer.toString(problem.retryAfterSeconds()))
                : reply;
    }

    /// Switches the connection to a tunnel.
    ///
    /// @param other what the client is connected to from now on
    record Tunnel(Duplex other) implements Reply {
        @Override
        public int status() {
            return 101;
        }

        @Override
        public Map<String, String> headers() {
            return Map.of("Upgrade", Frames.PROTOCOL, "Connection", "Upgrade");
        }
    }

    /// Switches the connection to a tunnel that ends at this controller.
    ///
    /// @param serve talks to the client until the end
    record Served(Consumer<Duplex> serve) implements Reply {
        @Override
        public int status() {
            return 101;
        }

        @Override
        public Map<String, String> headers() {
            return Map.of("Upgrade", Frames.PROTOCOL, "Connection", "Upgrade");
        }
    }
}
