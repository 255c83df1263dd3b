package io.stoker.spec.text;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits shell text into simple commands and their words, well enough for warnings. Comments and
/// here-documents are left out.
final class ShellWords {
    /// @param bare the same text, with `"` for each character that is quoted or inside `${...}`
    record Word(String text, String bare) {}

    private static final Pattern HERE_DOCUMENT =
            Pattern.compile("<<-?[ \t]*+[\\\\'\"]?([\\w.-]++)");
    private static final Pattern WORD_OR_END = Pattern.compile("[^\\s;&|()<>`]++|[\n;&|()`]");

    private final String text;
    private final char[] bare;

    /// The characters that end the quotes and substitutions which are open.
    private final Deque<Character> open = new ArrayDeque<>();

    private final Deque<String> hereDocuments = new ArrayDeque<>();
    private int at;

    private ShellWords(String text) {
        this.text = text;
        this.bare = text.toCharArray();
    }

    /// {@return the text as [Word#bare] shows it}
    static String masked(String text) {
        return new ShellWords(text).mask();
    }

    static List<List<Word>> commands(String text) {
        String bare = masked(text);
        List<List<Word>> commands = new ArrayList<>(List.of(new ArrayList<>()));
        for (Matcher found = WORD_OR_END.matcher(bare); found.find(); ) {
            if ("\n;&|()`".contains(found.group())) {
                commands.add(new ArrayList<>());
            } else {
                commands.getLast()
                        .add(new Word(text.substring(found.start(), found.end()), found.group()));
            }
        }
        return commands;
    }

    private String mask() {
        while (at < text.length()) {
            if (text.charAt(at) == '\\') {
                fill(at + 2, text.startsWith("\n", at + 1) ? ' ' : '"');
            } else if (text.startsWith("${", at)) {
                open.push('}');
                fill(at + 2, '"');
            } else if (text.startsWith("$(", at)) {
                open.push(')');
                at += 2;
            } else if (open.isEmpty() || open.element() == ')') {
                unquoted(text.charAt(at));
            } else {
                if (open.element() == text.charAt(at)) {
                    open.pop();
                }
                fill(at + 1, '"');
            }
        }
        return new String(bare);
    }

    private void unquoted(char next) {
        if (next == '\'') {
            fill(find('\'', at + 1) + 1, '"');
        } else if (next == '#' && (at == 0 || Character.isWhitespace(bare[at - 1]))) {
            fill(find('\n', at), ' ');
        } else if (next == '"') {
            open.push('"');
            at++;
        } else if (text.startsWith("<<<", at)) {
            at += 3;
        } else {
            operator(next);
        }
    }

    private void operator(char next) {
        int from = at++;
        switch (next) {
            case '(' -> open.push(')');
            case ')' -> open.poll();
            case '<' -> {
                Matcher here = HERE_DOCUMENT.matcher(text).region(from, text.length());
                if (here.lookingAt()) {
                    hereDocuments.add(here.group(1));
                }
            }
            case '\n' -> skipHereDocuments();
            default -> {}
        }
    }

    private void skipHereDocuments() {
        while (!hereDocuments.isEmpty() && at < text.length()) {
            int end = find('\n', at);
            if (text.substring(at, end).strip().equals(hereDocuments.element())) {
                hereDocuments.remove();
            }
            fill(end + 1, ' ');
        }
    }

    private int find(char wanted, int from) {
        int found = text.indexOf(wanted, from);
        return found < 0 ? text.length() : found;
    }

    private void fill(int end, char with) {
        while (at < Math.min(end, text.length())) {
            bare[at++] = with;
        }
    }
}
