package io.stoker.agent.kernel;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/// Cuts bytes of any kind into lines of bounded length. A NUL ends a line too, as a crash leaves
/// runs of them in a log.
final class Lines {
    private static final int MAX_LINE_BYTES = 2_048;

    private final byte[] line = new byte[MAX_LINE_BYTES];
    private final Consumer<String> reader;
    private int length;

    Lines(Consumer<String> reader) {
        this.reader = reader;
    }

    void add(byte[] bytes, int count) {
        for (int i = 0; i < count; i++) {
            if (bytes[i] == '\n' || bytes[i] == 0) {
                end();
            } else if (length < line.length) {
                line[length++] = bytes[i];
            }
        }
    }

    /// Ends the current line.
    void end() {
        if (length > 0) {
            reader.accept(new String(line, 0, length, StandardCharsets.ISO_8859_1));
        }
        length = 0;
    }
}
