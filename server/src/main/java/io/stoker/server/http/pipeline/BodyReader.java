package io.stoker.server.http.pipeline;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Reads the bodies of requests within a bound of memory. Large ones need a token, and have a room
/// of their own where no stranger takes their place. Safe for any thread.
final class BodyReader {
    /// Largest body that is read: 1 MiB, far above any job file.
    static final int MAX_BODY_BYTES = 1 << 20;

    /// Largest body of who shows no token: enough to sign in.
    static final int MAX_STRANGER_BYTES = 32 << 10;

    /// Most bytes of a refused body that are read and thrown away, so that the caller, who is still
    /// sending, gets to read the refusal.
    private static final int MAX_SWALLOWED_BYTES = 64 << 20;

    private static final int FIRST_BODY_BYTES = 2 << 10;

    private static final int ROOM_BYTES = 64 << 20;

    /// What a waiting thread and its request are counted as, beside the body.
    private static final int READER_BYTES = 16 << 10;

    private final BodyRoom small = new BodyRoom(ROOM_BYTES);
    private final BodyRoom large = new BodyRoom(ROOM_BYTES);

    /// {@return the body, empty when it is too large}
    ///
    /// @param known whether the caller has a token that counts; asked for a large body alone
    /// @throws IOException when the body took too long, or had to make room
    Optional<byte[]> read(InputStream stream, BooleanSupplier known) throws IOException {
        Optional<byte[]> body;
        try (stream) {
            body = keep(stream, known);
            if (body.isEmpty()) {
                swallow(stream);
            }
        } finally {
            small.leave();
        }
        requireRoom();
        return body;
    }

    private Optional<byte[]> keep(InputStream stream, BooleanSupplier known) throws IOException {
        byte[] first = fill(stream, new byte[0], MAX_STRANGER_BYTES, small);
        if (first.length <= MAX_STRANGER_BYTES) {
            return Optional.of(first);
        }
        if (!known.getAsBoolean()) {
            return Optional.empty();
        }
        small.leave();
        try {
            return Optional.of(fill(stream, first, MAX_BODY_BYTES, large))
                    .filter(all -> all.length <= MAX_BODY_BYTES);
        } finally {
            large.leave();
        }
    }

    /// {@return what was read before and what follows, up to one byte more than `most`}
    private static byte[] fill(InputStream stream, byte[] before, int most, BodyRoom room)
            throws IOException {
        byte[] body = before;
        int size = before.length;
        while (size <= most) {
            requireRoom();
            if (size == body.length) {
                int length = Math.clamp(size * 4L, FIRST_BODY_BYTES, most + 1);
                room.hold(READER_BYTES + before.length + length);
                body = Arrays.copyOf(body, length);
            }
            int n = stream.read(body, size, body.length - size);
            if (n < 0) {
                break;
            }
            size += n;
        }
        return Arrays.copyOf(body, size);
    }

    private void swallow(InputStream stream) throws IOException {
        byte[] waste = new byte[8 << 10];
        small.hold(READER_BYTES + MAX_STRANGER_BYTES);
        long size = 0;
        for (int n = stream.read(waste);
                n >= 0 && size < MAX_SWALLOWED_BYTES;
                n = stream.read(waste)) {
            requireRoom();
            size += n;
        }
    }

    /// [BodyRoom] interrupts the reader whose memory it needs.
    private static void requireRoom() throws IOException {
        if (Thread.interrupted()) {
            throw new IOException(
                    "the request body was dropped because too many are being received");
        }
    }
}
