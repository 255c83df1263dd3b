package io.stoker.simulator.edge.trace;

import com.github.luben.zstd.ZstdInputStream;
import io.stoker.simulator.edge.table.Header;
import io.stoker.spec.text.LineLimit;
import io.stoker.spec.text.TextInput;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;

/// Opens files of traces, those with the ending `.gz` or `.zst` through decompression.
final class TraceInput {

    private TraceInput() {}

    /// {@return the text of a file; the caller closes it}
    static BufferedReader open(Path file) throws IOException {
        InputStream bytes = new BufferedInputStream(Files.newInputStream(file));
        try {
            return new BufferedReader(new LineLimit(TextInput.reader(plain(file, bytes))));
        } catch (IOException notCompressed) {
            bytes.close();
            throw notCompressed;
        }
    }

    private static InputStream plain(Path file, InputStream bytes) throws IOException {
        String name = String.valueOf(file.getFileName());
        if (name.endsWith(".gz")) {
            return new GZIPInputStream(bytes, 1 << 16);
        }
        return name.endsWith(".zst") ? new ZstdInputStream(bytes) : bytes;
    }

    /// {@return the first lines of a file, without reading a line of any length}
    static List<String> head(Path file) {
        try (BufferedReader text = open(file)) {
            char[] head = new char[1 << 17];
            int length = 0;
            for (int read = 0;
                    read >= 0 && length < head.length;
                    read = text.read(head, length, head.length - length)) {
                length += read;
            }
            return new String(head, 0, length).lines().limit(Header.MAX_LINES).toList();
        } catch (IOException unreadable) {
            throw new TraceException(
                    "%s cannot be read: %s".formatted(file, unreadable.getMessage()), unreadable);
        }
    }
}
