package io.stoker.spec.text;

import java.util.List;
import java.util.stream.Collectors;

/// Command lines as text for a shell.
public final class ShellText {
    private ShellText() {}

    /// {@return the word as a shell reads it back, unchanged}
    public static String quoted(String word) {
        return word.matches("[A-Za-z0-9_@%+=:,./-]+")
                ? word
                : "'" + word.replace("'", "'\\''") + "'";
    }

    /// {@return the words with spaces between}
    public static String line(List<String> words) {
        return words.stream().map(ShellText::quoted).collect(Collectors.joining(" "));
    }
}
