package io.stoker.agent.store.chunk;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/// The SHA-256 of some bytes, which is what chunks and manifests are called by: whoever knows the
/// name can tell whether the bytes are the right ones, wherever they come from.
///
/// @param first the first 8 bytes, the others follow
public record ContentId(long first, long second, long third, long fourth) {

    /// Length of an id.
    public static final int BYTES = 32;

    /// {@return the id that stands at the buffer's position, which moves on}
    public static ContentId read(ByteBuffer from) {
        return new ContentId(from.getLong(), from.getLong(), from.getLong(), from.getLong());
    }

    /// {@return the id that is written as 64 hexadecimal digits}
    ///
    /// @throws IllegalArgumentException when the text is something else
    public static ContentId parse(String text) {
        if (text.length() != 2 * BYTES) {
            throw new IllegalArgumentException(
                    "expected an id of %d hexadecimal digits, found '%s'"
                            .formatted(2 * BYTES, text));
        }
        return read(ByteBuffer.wrap(HexFormat.of().parseHex(text)));
    }

    /// Writes the id at the buffer's position.
    public void write(ByteBuffer to) {
        to.putLong(first).putLong(second).putLong(third).putLong(fourth);
    }

    @Override
    public String toString() {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(first)
                + hex.toHexDigits(second)
                + hex.toHexDigits(third)
                + hex.toHexDigits(fourth);
    }
}
