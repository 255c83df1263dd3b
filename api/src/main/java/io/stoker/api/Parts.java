package io.stoker.api;

import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A reply in which long texts travel as bytes. Each part follows its length, a big-endian number
/// of four bytes. The first part is JSON. A caller asks for it with `Accept`; controllers before
/// 0.6.0 answer with plain JSON.
public final class Parts {
    /// Log lines without their texts, then the text of each item.
    public static final String LINES = "application/vnd.stoker.lines+parts";

    /// A page of jobs without items, then the header and each row of CSV, without line ends.
    public static final String CSV = "application/vnd.stoker.csv+parts";

    private Parts() {}

    public static boolean isType(String mediaType) {
        return mediaType.equals(LINES) || mediaType.equals(CSV);
    }

    public static byte[] join(byte[] json, List<byte[]> rest) {
        int size = rest.stream().mapToInt(part -> Integer.BYTES + part.length).sum();
        ByteBuffer body = ByteBuffer.allocate(Integer.BYTES + json.length + size);
        body.putInt(json.length).put(json);
        rest.forEach(part -> body.putInt(part.length).put(part));
        return body.array();
    }

    /// {@return at least one part}
    public static List<byte[]> split(byte[] body) throws EOFException {
        List<byte[]> parts = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(body);
        do {
            int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
            if (length < 0 || length > rest.remaining()) {
                throw new EOFException("the reply was cut off");
            }
            parts.add(new byte[length]);
            rest.get(parts.getLast());
        } while (rest.hasRemaining());
        return parts;
    }
}
