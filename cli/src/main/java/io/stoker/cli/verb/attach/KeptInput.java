package io.stoker.cli.verb.attach;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.TreeMap;

/// This process's standard input in numbered pieces. It is read only as fast as it is sent, and
/// kept while it is short, so that it can be sent again. Safe for any thread.
final class KeptInput {

    /// More than the connections between here and a program that reads nothing can hold.
    static final int MAX_BYTES = 64 << 20;

    private static final int PIECE_BYTES = 32 << 10;

    private final TreeMap<Long, byte[]> pieces = new TreeMap<>();
    private long count;
    private long wanted;
    private long bytes;
    private boolean ended;

    /// Reads the stream to its end.
    void fill(InputStream stream) throws IOException, InterruptedException {
        byte[] buffer = new byte[PIECE_BYTES];
        for (int length = stream.read(buffer); length >= 0; length = stream.read(buffer)) {
            add(Arrays.copyOf(buffer, length));
        }
        end();
    }

    private synchronized void add(byte[] piece) throws InterruptedException {
        pieces.put(count++, piece);
        bytes += piece.length;
        notifyAll();
        while (count > wanted + 1) {
            wait();
        }
    }

    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /// {@return a piece, once it has been read; empty behind the last}
    synchronized Optional<byte[]> piece(long number) throws IOException, InterruptedException {
        wanted = Math.max(wanted, number);
        if (!isWhole()) {
            pieces.headMap(wanted).clear();
        }
        notifyAll();
        while (number >= count && !ended) {
            wait();
        }
        if (number < count && !pieces.containsKey(number)) {
            throw new IOException("the input is too long to be sent again");
        }
        return Optional.ofNullable(pieces.get(number));
    }

    /// {@return whether it can be sent again}
    synchronized boolean isWhole() {
        return bytes <= MAX_BYTES;
    }

    synchronized boolean hasBytes() {
        return bytes > 0;
    }

    synchronized boolean hasEnded() {
        return ended;
    }
}
