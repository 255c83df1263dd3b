package io.stoker.spec.text;

import io.stoker.model.edge.SmallFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Reads text as people's editors save it: UTF-8 or UTF-16, with or without a byte order mark. A
/// byte that is not UTF-8 is read as Windows-1252.
public final class TextInput {
    private static final String WINDOWS = new String(highBytes(), Charset.forName("windows-1252"));

    private TextInput() {}

    private static byte[] highBytes() {
        byte[] bytes = new byte[128];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (128 + i);
        }
        return bytes;
    }

    /// {@return the text of a small file}
    ///
    /// @throws CharacterCodingException when it is binary
    /// @throws SmallFile.TooLargeException when it has more than `maxBytes`
    public static String read(Path file, int maxBytes) throws IOException {
        return decode(SmallFile.bytes(file, maxBytes));
    }

    /// {@return the text in these bytes}
    ///
    /// @throws CharacterCodingException when they are binary
    public static String decode(byte[] bytes) throws CharacterCodingException {
        String text;
        try (Reader reader = reader(new ByteArrayInputStream(bytes))) {
            text = reader.readAllAsString();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        // Only the last byte can be left undecoded, as a beginning of UTF-8 without its rest.
        if (text.endsWith("\uFFFD")
                && bytes[bytes.length - 1] >= (byte) 0xC2
                && bytes[bytes.length - 1] < 0) {
            text =
                    text.substring(0, text.length() - 1)
                            + WINDOWS.charAt(bytes[bytes.length - 1] & 0x7F);
        }
        if (text.indexOf('\0') >= 0) {
            throw new MalformedInputException(1);
        }
        return text;
    }

    /// {@return whether the bytes begin with a byte order mark}
    public static boolean hasMark(byte[] bytes) {
        return begins(bytes, 0xEF, 0xBB, 0xBF)
                || begins(bytes, 0xFF, 0xFE)
                || begins(bytes, 0xFE, 0xFF);
    }

    /// {@return the text of a stream of any length}
    public static Reader reader(InputStream stream) throws IOException {
        var in = new PushbackInputStream(stream, 4);
        byte[] head = in.readNBytes(4);
        int mark = begins(head, 0xEF, 0xBB, 0xBF) ? 3 : hasMark(head) ? 2 : 0;
        in.unread(head, mark, head.length - mark);
        // Without a mark, UTF-16 shows in the zero bytes of its first two characters.
        if (begins(head, 0xFF, 0xFE)
                || head.length == 4 && head[0] != 0 && head[1] == 0 && head[3] == 0) {
            return new InputStreamReader(in, StandardCharsets.UTF_16LE);
        }
        if (begins(head, 0xFE, 0xFF)
                || head.length == 4 && head[1] != 0 && head[0] == 0 && head[2] == 0) {
            return new InputStreamReader(in, StandardCharsets.UTF_16BE);
        }
        return new InputStreamReader(in, new Lenient());
    }

    private static boolean begins(byte[] bytes, int... start) {
        for (int i = 0; i < start.length; i++) {
            if (i >= bytes.length || bytes[i] != (byte) start[i]) {
                return false;
            }
        }
        return true;
    }

    /// UTF-8 that falls back to Windows-1252, byte by byte.
    private static final class Lenient extends CharsetDecoder {
        private final CharsetDecoder strict = StandardCharsets.UTF_8.newDecoder();

        Lenient() {
            super(StandardCharsets.UTF_8, 1, 1);
            onMalformedInput(CodingErrorAction.REPLACE);
        }

        @Override
        protected CoderResult decodeLoop(ByteBuffer in, CharBuffer out) {
            while (true) {
                CoderResult result = strict.decode(in, out, false);
                if (!result.isError()) {
                    return result;
                }
                if (!out.hasRemaining()) {
                    return CoderResult.OVERFLOW;
                }
                out.put(WINDOWS.charAt(in.get() & 0x7F));
            }
        }
    }
}
