package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One of Stoker's variables at the beginning of a value in `env`, `args` or a `run` list. Any
/// other dollar sign is text, because passwords have them.
///
/// @param rest the text after the variable
public record VariablePrefix(String name, String rest) {
    private static final Pattern FORM =
            Pattern.compile(
                    "(?s)\\$(\\{)?(STOKER_[A-Z\\d_]+|PORT|TMPDIR|MASTER_ADDR|MASTER_PORT|(?:LOCAL_|NODE_)?RANK|(?:LOCAL_)?WORLD_SIZE)(?!\\w)(.*)");

    public static Optional<VariablePrefix> of(String value) {
        if (!value.startsWith("$")) {
            return Optional.empty();
        }
        Matcher found = FORM.matcher(value);
        if (!found.matches()) {
            return Optional.empty();
        }
        String closing = found.group(1) == null ? "" : "}";
        return Optional.of(found.group(3))
                .filter(rest -> rest.startsWith(closing))
                .map(rest -> new VariablePrefix(found.group(2), rest.substring(closing.length())));
    }

    /// {@return the value, with its variable replaced if it begins with one}
    ///
    /// @param key of the job file, for the message
    /// @throws IllegalArgumentException if `variables` lacks it
    public static String replaced(String key, String value, Map<String, String> variables) {
        if (!(of(value).orElse(null) instanceof VariablePrefix(String name, String rest))) {
            return value;
        }
        if (!(variables.get(name) instanceof String known)) {
            throw new IllegalArgumentException(
                    "%s: this worker has no $%s, or none that all its processes share; correct the name, or use it in shell text"
                            .formatted(key, name));
        }
        return known + rest;
    }

    /// {@return those of a job's variables that begin with one of Stoker's} In an order, the names
    /// that are still private are stored secrets, which stay as they are.
    public static SortedMap<String, String> users(JobSpec job) {
        var found = new TreeMap<String, String>();
        job.environment()
                .forEach((name, value) -> {
                    // A reserved name may hold shell text, which its shell expands.
                    if (of(value).isPresent()
                            && ReservedNames.setter(name).isEmpty()
                            && !job.privateVariables().names().contains(name)) {
                        found.put(name, value);
                    }
                });
        return found;
    }
}
