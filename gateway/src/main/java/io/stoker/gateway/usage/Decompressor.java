package io.stoker.gateway.usage;

import io.vertx.core.buffer.Buffer;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// Decompresses `gzip` or `deflate` as it arrives, which the JDK's streams cannot do without
/// blocking.
final class Decompressor implements AutoCloseable {
    private static final int PIECE_BYTES = 8_192;

    /// Bounds the time and memory that one chunk can take on the event loop.
    private static final int MAX_PIECES = 512;

    // RFC 1952, section 2.3.
    private static final int FIXED_BYTES = 10;
    private static final int HAS_CRC = 2;
    private static final int HAS_EXTRA = 4;
    private static final int HAS_NAME = 8;
    private static final int HAS_COMMENT = 16;

    private final Inflater inflater;
    private @Nullable Buffer header;

    Decompressor(boolean gzip) {
        inflater = new Inflater(gzip);
        header = gzip ? Buffer.buffer() : null;
    }

    Buffer read(Buffer chunk) throws DataFormatException {
        Buffer plain = Buffer.buffer();
        if (header == null) {
            inflater.setInput(chunk.getBytes());
        } else {
            int length = headerBytes(header.appendBuffer(chunk));
            if (length > PIECE_BYTES) {
                throw new DataFormatException("the header is too long");
            }
            if (length > header.length()) {
                return plain;
            }
            inflater.setInput(header.getBytes(length, header.length()));
            header = null;
        }
        byte[] piece = new byte[PIECE_BYTES];
        for (int pieces = 0; pieces < MAX_PIECES; pieces++) {
            int length = inflater.inflate(piece);
            if (length == 0) {
                return plain;
            }
            plain.appendBytes(piece, 0, length);
        }
        throw new DataFormatException("a chunk expands too far");
    }

    /// {@return more than there are, if the header is not whole yet}
    private static int headerBytes(Buffer bytes) {
        int at = FIXED_BYTES;
        if (bytes.length() < at + 2) {
            return at + 2;
        }
        int flags = bytes.getByte(3);
        at += (flags & HAS_EXTRA) == 0 ? 0 : 2 + bytes.getUnsignedShortLE(at);
        for (int texts = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT)); texts > 0; texts--) {
            while (at < bytes.length() && bytes.getByte(at) != 0) {
                at++;
            }
            at++;
        }
        return at + ((flags & HAS_CRC) == 0 ? 0 : 2);
    }

    @Override
    public void close() {
        inflater.end();
    }
}
