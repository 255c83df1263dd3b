package io.stoker.spec.text;

import java.io.IOException;
import java.io.Reader;

/// Fails on a line that is too long, before the reader above it has collected that line in memory.
public final class LineLimit extends Reader {

    private static final int MAX_CHARACTERS = 8_000_000;

    private final Reader text;
    private int length;

    public LineLimit(Reader text) {
        this.text = text;
    }

    @Override
    public int read(char[] buffer, int offset, int count) throws IOException {
        int read = text.read(buffer, offset, count);
        for (int i = offset; i < offset + read; i++) {
            length = buffer[i] == '\n' || buffer[i] == '\r' ? 0 : length + 1;
            if (length > MAX_CHARACTERS) {
                throw new IOException(
                        "expected lines of at most 8 million characters, found a longer one; write one row a line");
            }
        }
        return read;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
