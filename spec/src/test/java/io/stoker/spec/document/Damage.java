package io.stoker.spec.document;

import java.util.List;
import java.util.SplittableRandom;

/// Damages files as slips of the hand and cut downloads do.
public final class Damage {
    private static final List<String> PIECES =
            List.of(
                    "{",
                    "}",
                    "[",
                    "]",
                    ": ",
                    "- ",
                    "\"",
                    "'",
                    "\n",
                    "\t",
                    " ",
                    "*",
                    "&a ",
                    "<<: ",
                    "~",
                    "#",
                    "\\U",
                    "\\x",
                    "!!binary ",
                    "\n---\n",
                    "%",
                    "$(",
                    "-",
                    ".",
                    "0",
                    "e99",
                    "99999999999999999999",
                    "\0",
                    "é",
                    "😀");

    private Damage() {}

    /// {@return the text with one to three random changes}
    public static String of(String text, SplittableRandom random) {
        StringBuilder damaged = new StringBuilder(text);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int at = random.nextInt(damaged.length() + 1);
            switch (random.nextInt(8)) {
                case 0 -> damaged.setLength(at);
                case 1, 2 -> damaged.delete(at, at + random.nextInt(1, 12));
                default -> damaged.insert(at, PIECES.get(random.nextInt(PIECES.size())));
            }
        }
        return damaged.toString();
    }
}
