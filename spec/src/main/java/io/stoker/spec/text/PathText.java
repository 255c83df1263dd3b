package io.stoker.spec.text;

import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A path of a job, in which `~` and `$NAME` never become a folder's name. The submitter's machine
/// replaces them, and the controller refuses those that are left. `$$` is a dollar sign.
public final class PathText {
    private static final Pattern REFERENCE =
            Pattern.compile("\\$(?:\\$|([A-Za-z_]\\w*+)|\\{(\\w++)}|[{(])");

    private PathText() {}

    /// {@return a path of this machine, written so that nothing in it is replaced}
    public static String escaped(String path) {
        return path.replaceAll("\\$(?=[$A-Za-z_{(])", "\\$\\$");
    }

    /// {@return the path with the submitter's home and variables} Those of Stoker and Slurm stay,
    /// because a submitter inside a job has the values of that job. So do empty ones, which would
    /// turn `$DATA/out` into `/out`.
    public static String expanded(String path, String home, Map<String, String> variables) {
        boolean fromHome = !home.isEmpty() && (path.equals("~") || path.startsWith("~/"));
        return (fromHome ? escaped(home) : "")
                + REFERENCE
                        .matcher(path.substring(fromHome ? 1 : 0))
                        .replaceAll(found -> {
                            String name = name(found);
                            String value =
                                    name.matches("(STOKER|SLURM)_.*")
                                            ? ""
                                            : variables.getOrDefault(name, "");
                            return Matcher.quoteReplacement(
                                    value.isEmpty() ? found.group() : escaped(value));
                        });
    }

    /// {@return the name that a node uses}
    ///
    /// @param fields what stands for the variables that this path may have
    /// @throws IllegalArgumentException for a `~` or another variable
    public static String plain(String path, Map<String, String> fields) {
        if (path.startsWith("~")) {
            throw new IllegalArgumentException(
                    "expected a path without ~, found %.200s; write the folder's full path"
                            .formatted(path));
        }
        return REFERENCE
                .matcher(path)
                .replaceAll(found -> {
                    String value = found.group().equals("$$") ? "$" : fields.get(name(found));
                    if (value == null) {
                        throw new IllegalArgumentException(
                                "%.70s has no value in the path %.200s; write the full path, or $$ for a dollar sign"
                                        .formatted(found.group(), path));
                    }
                    return Matcher.quoteReplacement(value);
                });
    }

    private static String name(MatchResult found) {
        return found.group(1) != null
                ? found.group(1)
                : found.group(2) != null ? found.group(2) : "";
    }
}
