package io.stoker.spec.sbatch;

import java.util.ArrayList;
import java.util.List;

/// One word of a command line.
///
/// @param origin where it stands, such as `line 3`
record Word(String text, String origin) {

    static List<Word> of(List<String> texts, String origin) {
        return texts.stream().map(text -> new Word(text, origin)).toList();
    }

    /// {@return the words of a directive, cut as `sbatch` does it: quotes of both kinds keep white
    /// space, a backslash keeps the next character, `#` begins a comment, and nothing is expanded}
    ///
    /// @throws Misuse when a quote is not closed
    static List<Word> cut(String line, String origin) throws Misuse {
        List<Word> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean begun = false;
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '\\' && i + 1 < line.length()) {
                word.append(line.charAt(++i));
                begun = true;
            } else if (quote != 0) {
                if (c == quote) {
                    quote = 0;
                } else {
                    word.append(c);
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
                begun = true;
            } else if (c == '#') {
                break;
            } else if (!Character.isWhitespace(c)) {
                word.append(c);
                begun = true;
            } else if (begun) {
                words.add(new Word(word.toString(), origin));
                word.setLength(0);
                begun = false;
            }
        }
        if (quote != 0) {
            throw new Misuse("%s: expected a closing %c, found none".formatted(origin, quote));
        }
        if (begun) {
            words.add(new Word(word.toString(), origin));
        }
        return words;
    }
}
