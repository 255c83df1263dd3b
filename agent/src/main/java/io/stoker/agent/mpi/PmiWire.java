package io.stoker.agent.mpi;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The framing of PMI. Version 1 has lines of `name=value` with spaces between. Version 2 has a
/// length of six characters, then `name=value;` with each semicolon in a value doubled.
final class PmiWire {
    private static final int MAX_BYTES = 1 << 16;
    private static final int LENGTH_BYTES = 6;

    // Both are anchored: a search from every character would take quadratic time.
    private static final Pattern FIELD_1 =
            Pattern.compile(
                    "(?:\\G|(?<=[ =]))([^ =]++)=((?<= value=| message=| error_msg=).*|\\S*)");
    private static final Pattern FIELD_2 = Pattern.compile("\\G([^;=]++)=((?:[^;]++|;;)*+);");

    private final DataInputStream in;
    private final OutputStream out;

    PmiWire(InputStream in, OutputStream out) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = out;
    }

    String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            requireLength(line.append((char) next).length());
        }
        return line.toString();
    }

    /// {@return whether the next request is of version 2}
    boolean nextIsFramed() throws IOException {
        in.mark(1);
        int first = in.readUnsignedByte();
        in.reset();
        return first == ' ' || Character.isDigit(first);
    }

    Map<String, String> readLine() throws IOException {
        return fields(FIELD_1, line());
    }

    Map<String, String> readFrame() throws IOException {
        int length = requireLength(Integer.parseInt(text(LENGTH_BYTES).strip()));
        Map<String, String> fields = fields(FIELD_2, text(length));
        fields.replaceAll((_, value) -> value.replace(";;", ";"));
        return fields;
    }

    void writeLine(String text) throws IOException {
        out.write((text + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    void writeFrame(String text) throws IOException {
        out.write("%-6d%s".formatted(text.length(), text).getBytes(StandardCharsets.ISO_8859_1));
    }

    /// {@return one field of a frame}
    static String field(String name, Object value) {
        return name + "=" + value.toString().replace(";", ";;") + ";";
    }

    private String text(int length) throws IOException {
        return new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
    }

    private static int requireLength(int length) {
        if (length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "expected at most " + MAX_BYTES + " bytes, found more");
        }
        return length;
    }

    private static Map<String, String> fields(Pattern field, String text) {
        Map<String, String> fields = new TreeMap<>();
        field.matcher(text).results().forEach(one -> fields.put(one.group(1), one.group(2)));
        return fields;
    }
}
