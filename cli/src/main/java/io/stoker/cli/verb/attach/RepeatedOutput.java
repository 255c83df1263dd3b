package io.stoker.cli.verb.attach;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Arrays;

/// Standard output over all attempts of a job. It leaves out what a later attempt repeats, so that
/// the reader gets the bytes of the last attempt, and knows when that was not possible.
final class RepeatedOutput {

    /// How much of the earlier attempts' output can be compared.
    static final int MAX_BYTES = 16 << 20;

    private final PrintStream out;
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private long printedBytes;

    /// What this attempt has to repeat, and how much of that it has.
    private byte[] expected = new byte[0];

    private int repeatedBytes;
    private boolean mixed;

    RepeatedOutput(PrintStream out) {
        this.out = out;
    }

    void beginAttempt() {
        mixed |= printedBytes > MAX_BYTES;
        expected = mixed ? new byte[0] : kept.toByteArray();
        repeatedBytes = 0;
    }

    void write(byte[] bytes) {
        int same = Math.min(bytes.length, expected.length - repeatedBytes);
        if (Arrays.equals(bytes, 0, same, expected, repeatedBytes, repeatedBytes + same)) {
            repeatedBytes += same;
            print(bytes, same, bytes.length - same);
        } else {
            endAttempt();
            print(bytes, 0, bytes.length);
        }
    }

    /// Prints what was left out, unless the attempt has repeated everything.
    void endAttempt() {
        if (repeatedBytes < expected.length) {
            mixed = true;
            print(expected, 0, repeatedBytes);
            beginAttempt();
        }
    }

    private void print(byte[] bytes, int offset, int length) {
        out.write(bytes, offset, length);
        printedBytes += length;
        if (printedBytes <= MAX_BYTES) {
            kept.write(bytes, offset, length);
        }
    }

    boolean isEmpty() {
        return printedBytes == 0;
    }

    /// {@return whether the reader has got output that the last attempt did not print}
    boolean isMixed() {
        return mixed;
    }
}
