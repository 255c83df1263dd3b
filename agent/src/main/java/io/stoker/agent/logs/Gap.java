package io.stoker.agent.logs;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;

/// The part of a log that was dropped. Offsets do not change by it: whoever reads on at one within
/// the gap reads on behind it.
///
/// @param from offset of the first byte that is gone
/// @param to offset behind the last one; the same for none
record Gap(long from, long to) {

    static final Gap NONE = new Gap(0, 0);

    /// {@return the gap of a log}
    static Gap of(LogFile log) {
        try {
            String[] words = Files.readString(log.gap()).strip().split(" ");
            return new Gap(Long.parseLong(words[0]), Long.parseLong(words[1]));
        } catch (IOException | NumberFormatException none) {
            return NONE;
        }
    }

    /// Writes it down at once or not at all.
    void keep(LogFile log) throws IOException {
        AtomicFile.of(log.gap()).write(from + " " + to + "\n");
    }

    long length() {
        return to - from;
    }

    /// {@return where to read instead of there}
    long skip(long offset) {
        return offset >= from && offset < to ? to : offset;
    }

    /// {@return how many of `bytes` from this offset on come before the gap}
    long before(long offset, long bytes) {
        return offset < from && length() > 0 ? Math.min(bytes, from - offset) : bytes;
    }
}
