package io.stoker.server.api.log;

import io.stoker.server.port.WorkerLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the line of a log that says what went wrong. It is a guess for people: nothing is decided
/// by it.
final class ErrorLines {
    private static final int MAX_LENGTH = 500;
    private static final Pattern ESCAPES =
            Pattern.compile("\\e\\[[0-?]{0,32}[@-~]|[\\p{Cntrl}&&[^\\t\\r]]");

    /// An exception as Python and Java print it, also after a prefix such as `[rank0]:`.
    private static final Pattern EXCEPTION =
            Pattern.compile(
                    "^(\\[[^]]*]:? ?)?(Caused by: |Exception in thread \"[^\"]*\" )?"
                            + "[\\w.]*(Error|Exception|Interrupt)(: |:?$)");

    private static final Pattern ERROR =
            Pattern.compile(
                    "(?i:\\b(error|fatal|panic)(: (?![\\d.]+%?(\\s|,|$))|:$)|out of memory)"
                            + "|\\b(ERROR|FATAL|CRITICAL|Killed|Aborted)\\b|Segmentation fault"
                            + "|Bus error|not found$|No such file|Permission denied"
                            + "|No space left|panicked at|^Error in ");

    /// Launchers report after the program that it failed, and warnings quote errors.
    private static final Pattern SECONDARY =
            Pattern.compile(
                    "ChildFailedError|torch[./]distributed[./]elastic|CalledProcessError"
                            + "|^srun: error: .*task|^stoker: line \\d|Warning: |\\bWARN(ING)?\\b");

    private ErrorLines() {}

    /// {@return the lines as a terminal would leave them, without empty ones}
    static List<String> visible(List<WorkerLines.Line> lines) {
        List<String> visible = new ArrayList<>();
        for (WorkerLines.Line line : lines) {
            String text = ESCAPES.matcher(line.text()).replaceAll("").stripTrailing();
            text = text.substring(text.lastIndexOf('\r') + 1);
            if (!text.isBlank()) {
                visible.add(text.length() > MAX_LENGTH ? cut(text) : text);
            }
        }
        return visible;
    }

    private static String cut(String text) {
        boolean splitsPair = Character.isLowSurrogate(text.charAt(MAX_LENGTH));
        return text.substring(0, splitsPair ? MAX_LENGTH - 1 : MAX_LENGTH) + "...";
    }

    static Optional<String> last(List<String> lines) {
        List<String> errors = lines.reversed().stream().filter(ErrorLines::isError).toList();
        return errors.stream()
                .filter(line -> !SECONDARY.matcher(line).find())
                .findFirst()
                .or(() -> errors.stream().filter(EXCEPTION.asPredicate()).findFirst())
                .map(String::strip);
    }

    private static boolean isError(String line) {
        return EXCEPTION.matcher(line).find() || ERROR.matcher(line).find();
    }
}
