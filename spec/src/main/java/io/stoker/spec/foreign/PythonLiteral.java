package io.stoker.spec.foreign;

import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;

/// Reads a dictionary as Python prints it: what `torchx run --dryrun` shows of an application.
final class PythonLiteral {
    private static final int MAX_DEPTH = 64;

    private final String text;
    private final int firstLine;
    private int at;

    private PythonLiteral(String text, int firstLine) {
        this.text = text;
        this.firstLine = firstLine;
    }

    /// {@return the value that the text begins with}
    ///
    /// @param firstLine number of the text's first line in its file
    static Tree read(String text, int firstLine) {
        return new PythonLiteral(text, firstLine).value(0);
    }

    private Tree value(int depth) {
        Mark mark = mark();
        char c = next();
        if (depth > MAX_DEPTH) {
            throw wrong("fewer levels than " + MAX_DEPTH);
        }
        return switch (c) {
            case '{' -> entries(mark, depth);
            case '[', '(' -> items(mark, depth, c == '[' ? ']' : ')');
            case '\'', '"' -> new Tree.Scalar(Tree.Kind.TEXT, strings(), mark);
            case '<' -> enumeration(mark);
            default -> word(mark);
        };
    }

    private Tree entries(Mark mark, int depth) {
        List<Tree.Entry> entries = new ArrayList<>();
        at++;
        while (next() != '}') {
            Mark keyMark = mark();
            if (!(value(depth + 1) instanceof Tree.Scalar key)) {
                throw wrong("a text as key");
            }
            take(':');
            entries.add(new Tree.Entry(key.text(), keyMark, value(depth + 1)));
            comma('}');
        }
        at++;
        return new Tree.Entries(entries, mark);
    }

    private Tree items(Mark mark, int depth, char end) {
        List<Tree> items = new ArrayList<>();
        at++;
        while (next() != end) {
            items.add(value(depth + 1));
            comma(end);
        }
        at++;
        // Python puts a long text on several lines, in brackets.
        boolean brackets = end == ')' && items.size() == 1 && text.charAt(at - 2) != ',';
        return brackets ? items.getFirst() : new Tree.Items(items, mark);
    }

    private void comma(char end) {
        if (next() == ',') {
            at++;
        } else if (next() != end) {
            throw wrong("a comma or " + end);
        }
    }

    /// {@return texts that stand side by side, which are one}
    private String strings() {
        StringBuilder all = new StringBuilder();
        while (at < text.length() && (next() == '\'' || next() == '"')) {
            char quote = text.charAt(at++);
            while (at < text.length() && text.charAt(at) != quote) {
                char c = text.charAt(at++);
                if (c == '\\' && at < text.length()) {
                    all.appendCodePoint(escaped(text.charAt(at++)));
                } else {
                    all.append(c);
                }
            }
            take(quote);
        }
        return all.toString();
    }

    /// {@return the character that a letter behind a backslash means}
    private int escaped(char letter) {
        return switch (letter) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'x' -> hexadecimal(2);
            case 'u' -> hexadecimal(4);
            case 'U' -> hexadecimal(8);
            default -> letter;
        };
    }

    private int hexadecimal(int digits) {
        int end = Math.min(text.length(), at + digits);
        try {
            int character = Integer.parseInt(text, at, end, 16);
            if (end - at == digits && Character.isValidCodePoint(character)) {
                at = end;
                return character;
            }
        } catch (NumberFormatException notOne) {
            // Told below.
        }
        throw wrong("a character in %d hexadecimal digits".formatted(digits));
    }

    /// `<RetryPolicy.APPLICATION: 'APPLICATION'>` is the word behind the dot.
    private Tree enumeration(Mark mark) {
        int end = text.indexOf('>', at);
        if (end < 0) {
            throw wrong("a closing >");
        }
        String inner = text.substring(at + 1, end).replaceFirst(":.*", "");
        at = end + 1;
        return new Tree.Scalar(Tree.Kind.TEXT, inner.substring(inner.lastIndexOf('.') + 1), mark);
    }

    private Tree word(Mark mark) {
        int from = at;
        while (at < text.length()
                && ",:]})".indexOf(text.charAt(at)) < 0
                && text.charAt(at) > ' ') {
            at++;
        }
        String word = text.substring(from, at);
        return switch (word) {
            case "None" -> new Tree.Scalar(Tree.Kind.NOTHING, "", mark);
            case "True" -> new Tree.Scalar(Tree.Kind.TRUTH, "true", mark);
            case "False" -> new Tree.Scalar(Tree.Kind.TRUTH, "false", mark);
            default -> {
                if (!word.matches("-?\\d+(\\.\\d+)?")) {
                    throw wrong("a value");
                }
                yield new Tree.Scalar(Tree.Kind.NUMBER, word, mark);
            }
        };
    }

    private char next() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        if (at == text.length()) {
            throw wrong("more");
        }
        return text.charAt(at);
    }

    private void take(char expected) {
        if (at == text.length() || next() != expected) {
            throw wrong(Character.toString(expected));
        }
        at++;
    }

    private Mark mark() {
        int line = (int) text.substring(0, at).chars().filter(c -> c == '\n').count();
        return new Mark(firstLine + line, at - text.lastIndexOf('\n', Math.max(0, at - 1)));
    }

    private ImportException wrong(String expected) {
        String found =
                at == text.length() ? "the end" : text.substring(at).lines().findFirst().orElse("");
        return new ImportException(
                "line %d: expected %s, found %s"
                        .formatted(
                                mark().line(),
                                expected,
                                found.length() > 40 ? found.substring(0, 40) + "..." : found));
    }
}
