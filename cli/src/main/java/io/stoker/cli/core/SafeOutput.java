package io.stoker.cli.core;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// A stream on which users' text cannot control the terminal: control characters are shown as
/// escapes, in a form that is also valid inside JSON and YAML strings. Only [Ink]'s own colours
/// pass, and only where colour is on.
final class SafeOutput extends PrintStream {
    private static final Pattern OWN_COLOUR = Pattern.compile("\\[(0|1|2|31|32|33|36)m");
    private static final int ESCAPE = 0x1B;

    private final PrintStream raw;
    private final boolean colour;
    private boolean json;
    private boolean written;
    private String ending = "";

    SafeOutput(PrintStream raw, boolean colour) {
        super(raw, false, StandardCharsets.UTF_8);
        this.raw = raw;
        this.colour = colour;
    }

    PrintStream raw() {
        return raw;
    }

    void expectJson() {
        json = true;
    }

    boolean expectsJson() {
        return json;
    }

    boolean isEmpty() {
        return !written;
    }

    void endOnError(String text) {
        ending = text;
    }

    /// Prints a line that begins outside of any document.
    void printError(String line) {
        print(ending);
        ending = "";
        println(line);
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        written = true;
        int end = offset + length;
        int from = offset;
        for (int i = offset; i < end; i++) {
            int c = bytes[i] & 0xFF;
            // UTF-8 writes the controls from 0x80 to 0x9F as two bytes.
            boolean wide = c == 0xC2 && i + 1 < end && (bytes[i + 1] & 0xE0) == 0x80;
            if (wide || (c < ' ' || c == 0x7F) && !passes(bytes, i, end)) {
                raw.write(bytes, from, i - from);
                raw.print("\\u%04x".formatted(wide ? bytes[i + 1] & 0xFF : c));
                from = i + (wide ? 2 : 1);
            }
        }
        raw.write(bytes, from, end - from);
    }

    private boolean passes(byte[] bytes, int at, int end) {
        return switch (bytes[at]) {
            case '\n', '\t' -> true;
            case '\r' -> at + 1 < end && bytes[at + 1] == '\n';
            case ESCAPE ->
                    colour
                            && OWN_COLOUR
                                    .matcher(
                                            new String(
                                                    bytes,
                                                    at + 1,
                                                    Math.min(4, end - at - 1),
                                                    StandardCharsets.ISO_8859_1))
                                    .lookingAt();
            default -> false;
        };
    }
}
