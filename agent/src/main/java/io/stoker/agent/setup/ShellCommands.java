package io.stoker.agent.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the simple commands of a shell text, also those in substitutions. Words lose their quotes
/// and are not expanded. Syntax that it does not know yields commands that nobody knows either.
final class ShellCommands {
    /// Stands for the output of a command in a word.
    static final String SUBSTITUTION = "$(...)";

    private static final int MAX_DEPTH = 20;
    private static final Pattern REDIRECTION =
            Pattern.compile("\\d?(<<<|<<-?|&?>[>|&]?|<[&>]?)(?!\\()");
    private static final Pattern FUNCTION =
            Pattern.compile("(?:function )?([\\w-]{1,100}+) *+\\( *+\\)");
    private static final Pattern ARITHMETIC = Pattern.compile("\\(\\([^()`]{0,200}+\\)\\)");

    final List<List<String>> commands = new ArrayList<>();
    final List<String> functions = new ArrayList<>();

    /// Targets of redirections.
    final List<String> written = new ArrayList<>();

    boolean background;

    private final String text;
    private final List<String> hereDocuments = new ArrayList<>();
    private int at;
    private int depth;

    ShellCommands(String text) {
        this.text = text;
        list('\0');
    }

    private void list(char end) {
        if (++depth > MAX_DEPTH) {
            commands.add(List.of(SUBSTITUTION));
            at = text.length();
        }
        List<String> words = new ArrayList<>();
        while (at < text.length() && text.charAt(at) != end) {
            next(words, end);
        }
        finish(words);
        at++;
        depth--;
    }

    private void next(List<String> words, char end) {
        char c = text.charAt(at);
        Matcher redirection = REDIRECTION.matcher(text).region(at, text.length());
        Matcher function = FUNCTION.matcher(text).region(at, text.length());
        if (skipBlanks()) {
            return;
        }
        if (c == '#') {
            at = lineEnd();
        } else if (words.isEmpty() && function.lookingAt()) {
            functions.add(function.group(1));
            at = function.end();
        } else if (redirection.lookingAt()) {
            at = redirection.end();
            skipBlanks();
            redirect(redirection.group(1), word(end), words);
        } else if (";&|()<>\n".indexOf(c) >= 0) {
            operator(c, words);
        } else {
            words.add(word(end));
        }
    }

    private boolean skipBlanks() {
        int from = at;
        while (text.startsWith(" ", at)
                || text.startsWith("\t", at)
                || text.startsWith("\\\n", at)) {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return at > from;
    }

    private int lineEnd() {
        int end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end;
    }

    private void redirect(String operator, String target, List<String> words) {
        switch (operator) {
            case "<<", "<<-" -> hereDocuments.add(target);
            case "<" -> words.add(target);
            default -> written.add(target);
        }
    }

    private void operator(char c, List<String> words) {
        boolean twice = text.startsWith("&&", at) || text.startsWith("|&", at);
        at += twice ? 2 : 1;
        if (c != '\n' && words.indexOf("[[") > words.lastIndexOf("]]")) {
            return;
        }
        switch (c) {
            case '(' -> list(')');
            case ')' -> words.clear(); // A pattern of `case`.
            case '<', '>' -> words.add(SUBSTITUTION);
            case '\n' -> {
                finish(words);
                hereDocuments.forEach(this::skipHereDocument);
                hereDocuments.clear();
            }
            default -> {
                background |= c == '&' && !twice;
                finish(words);
            }
        }
    }

    private void skipHereDocument(String delimiter) {
        for (boolean ended = false; at < text.length() && !ended; at++) {
            String line = text.substring(at, lineEnd()).strip();
            ended = line.equals(delimiter);
            if (line.contains("$(") || line.contains("`")) {
                commands.add(List.of(SUBSTITUTION));
            }
            at = lineEnd();
        }
    }

    private void finish(List<String> words) {
        if (!words.isEmpty()) {
            commands.add(List.copyOf(words));
            words.clear();
        }
    }

    private String word(char end) {
        var word = new StringBuilder();
        boolean quoted = false;
        while (at < text.length()) {
            char c = text.charAt(at);
            if (!quoted && (c == end || " \t\n;&|()<>".indexOf(c) >= 0)) {
                break;
            }
            at++;
            if (c == '"') {
                quoted = !quoted;
            } else {
                word.append(piece(c, quoted));
            }
        }
        return word.toString();
    }

    /// {@return the part of a word that begins with the character just read}
    private String piece(char c, boolean quoted) {
        if (c == '\\' && at < text.length()) {
            return text.substring(at, ++at).replace("\n", "");
        }
        if (c == '\'' && !quoted) {
            int close = text.indexOf('\'', at);
            String literal = text.substring(at, close < 0 ? text.length() : close);
            at += literal.length() + 1;
            return literal;
        }
        Matcher arithmetic = ARITHMETIC.matcher(text).region(at, text.length());
        if (c == '$' && arithmetic.lookingAt()) {
            at = arithmetic.end();
            return SUBSTITUTION;
        }
        if (c == '`' || c == '$' && text.startsWith("(", at)) {
            at += c == '$' ? 1 : 0;
            list(c == '$' ? ')' : '`');
            return SUBSTITUTION;
        }
        return String.valueOf(c);
    }
}
