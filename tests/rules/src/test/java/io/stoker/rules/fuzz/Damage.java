package io.stoker.rules.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// Damages honest inputs in the ways in which readers break: cut, doubled, out of order, with
/// numbers at their limits and words that mean something to the format. The same seed gives the
/// same inputs.
final class Damage {

    private static final int MOST_BYTES = 64 << 10;

    private static final List<byte[]> BYTES =
            List.of(
                    new byte[] {0},
                    new byte[] {(byte) 0x80},
                    new byte[] {(byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, 0x0f},
                    new byte[] {
                        (byte) 0xff,
                        (byte) 0xff,
                        (byte) 0xff,
                        (byte) 0xff,
                        (byte) 0xff,
                        (byte) 0xff,
                        (byte) 0xff,
                        (byte) 0xff,
                        (byte) 0xff,
                        0x01
                    },
                    new byte[] {0x7f, (byte) 0xff, (byte) 0xff, (byte) 0xff},
                    new byte[] {(byte) 0x80, 0, 0, 0});

    private static final List<byte[]> WORDS =
            List.of(
                            "{",
                            "}",
                            "[",
                            "]",
                            "[[[[[[[[",
                            "{\"a\":",
                            "&a ",
                            "*a",
                            "<<: *a",
                            "!!java.net.URL ",
                            "- ",
                            ": ",
                            "\n",
                            "\n  ",
                            "\t",
                            "\"",
                            "'",
                            "\\",
                            "\\u0000",
                            "\\ud800",
                            "#",
                            "%",
                            "%%",
                            "0",
                            "-1",
                            "-0",
                            "1e999",
                            "1e-999",
                            "NaN",
                            "Infinity",
                            "0x10",
                            "1_000",
                            "2147483648",
                            "-9223372036854775808",
                            "9223372036854775808",
                            "99999999999999999999999999",
                            "null",
                            "true",
                            "~",
                            "..",
                            "/",
                            "\0",
                            "\uFEFF",
                            "\u202E",
                            "\uD83D\uDE00",
                            ",",
                            ";",
                            "|",
                            "=",
                            "--",
                            "$(x)",
                            "((((((",
                            "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!",
                            "1-2-3-4",
                            "0-4294967295",
                            "*/0 * * * *")
                    .stream()
                    .map(word -> word.getBytes(UTF_8))
                    .toList();

    private final SplittableRandom random;
    private final List<byte[]> honest;
    private final boolean text;

    /// @param honest inputs to start from
    /// @param text whether words may be put in, or numbers at their limits
    Damage(long seed, List<byte[]> honest, boolean text) {
        this.random = new SplittableRandom(seed);
        this.honest = List.copyOf(honest);
        this.text = text;
    }

    /// {@return the next input}
    byte[] next() {
        byte[] input = any(honest).clone();
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
            input = change(input);
        }
        return input.length <= MOST_BYTES ? input : Arrays.copyOf(input, MOST_BYTES);
    }

    private byte[] any(List<byte[]> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private byte[] change(byte[] input) {
        int from = random.nextInt(input.length + 1);
        int to = from + random.nextInt(Math.min(input.length - from, 64) + 1);
        byte[] part = Arrays.copyOfRange(input, from, to);
        return switch (random.nextInt(8)) {
            case 0 -> Arrays.copyOf(input, from);
            case 1 -> joined(input, from, to, new byte[0]);
            case 2 -> joined(input, from, from, part);
            case 3 -> joined(input, from, from, repeated(part, 1 + random.nextInt(400)));
            case 4 -> joined(input, from, to, any(text ? WORDS : BYTES));
            case 5 -> joined(input, from, from, any(text ? WORDS : BYTES));
            case 6 -> {
                byte[] other = any(honest);
                int at = random.nextInt(other.length + 1);
                yield joined(
                        input, from, input.length, Arrays.copyOfRange(other, at, other.length));
            }
            default -> {
                byte[] flipped = input.clone();
                if (flipped.length > 0) {
                    int at = Math.min(from, flipped.length - 1);
                    flipped[at] ^= (byte) (1 << random.nextInt(text ? 7 : 8));
                }
                yield flipped;
            }
        };
    }

    private static byte[] repeated(byte[] part, int times) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < times; i++) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    /// {@return the input with what stands from `from` to `to` replaced}
    private static byte[] joined(byte[] input, int from, int to, byte[] instead) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(input, 0, from);
        all.writeBytes(instead);
        all.write(input, to, input.length - to);
        return all.toByteArray();
    }
}
