package io.stoker.chaos.script;

import io.stoker.chaos.Violation;
import java.util.List;
import java.util.regex.Pattern;

/// One line `#> SECONDS VERB ARGUMENTS` of a script.
public record Step(long seconds, String text) {

    private static final Pattern LINE = Pattern.compile("#>\\s+(\\d{1,7})\\s+(\\S.*)");

    public static List<Step> of(List<String> script) {
        return script.stream()
                .map(String::strip)
                .filter(line -> line.startsWith("#>"))
                .map(Step::parse)
                .toList();
    }

    private static Step parse(String line) {
        var match = LINE.matcher(line);
        if (!match.matches()) {
            throw new Violation("invalid-script: expected #> SECONDS STEP, found " + line);
        }
        return new Step(Long.parseLong(match.group(1)), match.group(2).replaceAll("\\s+", " "));
    }

    String line() {
        return "#> " + seconds + " " + text;
    }

    /// {@return a word; the verb is word 0}
    public String word(int index) {
        return from(index).split(" ", 2)[0];
    }

    /// {@return the text from this word on}
    public String from(int index) {
        String[] words = text.split(" ", index + 1);
        if (words.length <= index) {
            throw invalid(index + " or more arguments");
        }
        return words[index];
    }

    public int number(int index) {
        if (!word(index).matches("\\d{1,6}")) {
            throw invalid("a number below 1000000 as argument " + index);
        }
        return Integer.parseInt(word(index));
    }

    public Violation invalid(String expected) {
        return new Violation("invalid-script: expected " + expected + ", found " + line());
    }
}
