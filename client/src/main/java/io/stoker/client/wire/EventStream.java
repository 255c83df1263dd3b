package io.stoker.client.wire;

import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.EOFException;
import java.io.IOException;
import java.util.Optional;

/// A stream of server-sent events. One thread reads it.
public final class EventStream implements AutoCloseable {
    /// A message is one line, with up to 200 events.
    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    private final Transport.Answer answer;

    EventStream(Transport.Answer answer) {
        this.answer = answer;
    }

    /// One message.
    ///
    /// @param event its topic
    /// @param data what it says
    public record Message(String event, Json data) {}

    /// {@return the next message, empty when the server has ended the stream}
    public Optional<Message> next() throws IOException {
        String event = "message";
        StringBuilder data = new StringBuilder();
        while (true) {
            String line;
            try {
                line = HttpWire.line(answer.body(), MAX_MESSAGE_BYTES);
            } catch (EOFException ended) {
                return Optional.empty();
            }
            if (line.isEmpty()) {
                if (!data.isEmpty()) {
                    return Optional.of(new Message(event, JsonReader.read(data.toString())));
                }
                event = "message";
            } else if (line.startsWith("event:")) {
                event = line.substring(6).strip();
            } else if (line.startsWith("data:")) {
                data.append(data.isEmpty() ? "" : "\n").append(line.substring(5).strip());
            }
        }
    }

    @Override
    public void close() throws IOException {
        answer.close();
    }
}
