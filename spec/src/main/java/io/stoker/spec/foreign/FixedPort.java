package io.stoker.spec.foreign;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A port number in another system's command. Workers share their node's network, so the import
/// lets the node choose the number where it can find it in the command.
record FixedPort(String number) {

    static final String KEPT =
            "the program keeps its number, which `stoker port-forward JOB NUMBER` reaches; `ports` lets the node choose one";
    static final String NOT_FOUND =
            "a replica must listen on $PORT; pass that to the server in `run`";

    private static final String OPTION = "(?:port|(?<!\\S)-p|http\\.server)";
    private static final Pattern ENDS_WITH_OPTION = Pattern.compile("(?i)" + OPTION + "$");
    private static final Pattern QUOTED_DOCUMENT = Pattern.compile("<<-? *['\"\\\\]");

    private Matcher uses(String text) {
        return Pattern.compile(
                        "(?i)("
                                + OPTION
                                + "[= ]{1,8}\"?|(?:localhost|0\\.0\\.0\\.0|127\\.0\\.0\\.1):)"
                                + Pattern.quote(number)
                                + "\\b")
                .matcher(text);
    }

    /// {@return the text with `value` wherever the number is a port}
    ///
    /// @param before the option or the variable whose value the text is
    String replace(String before, String text, String value) {
        return text.equals(number) && ENDS_WITH_OPTION.matcher(before).find()
                ? value
                : uses(text).replaceAll("$1" + Matcher.quoteReplacement(value));
    }

    /// {@return whether a shell would expand a variable in every place of the number}
    boolean expandsIn(String script) {
        return !QUOTED_DOCUMENT.matcher(script).find()
                && uses(script).results().count()
                        == uses(script.replaceAll("(?m)(?<!\\S)#.*|'[^']*+'", ""))
                                .results()
                                .count();
    }
}
