package io.stoker.spec.document;

import io.stoker.model.feature.VariablePrefix;
import io.stoker.spec.text.PathText;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the keys that hold paths, by the rule of [PathText].
public final class PathFields {
    /// The fields of an output file's name that have a variable's value.
    public static final Map<String, String> IN_OUTPUT =
            Map.of(
                    "STOKER_JOB_ID", "%j",
                    "STOKER_JOB_NAME", "%x",
                    "STOKER_ARRAY_JOB_ID", "%A",
                    "STOKER_ARRAY_TASK_ID", "%a",
                    "SLURM_JOB_ID", "%j",
                    "SLURM_JOBID", "%j",
                    "SLURM_JOB_NAME", "%x",
                    "SLURM_ARRAY_JOB_ID", "%A",
                    "SLURM_ARRAY_TASK_ID", "%a");

    /// Nodes replace only the form with braces.
    public static final Map<String, String> IN_CHECKPOINTS =
            Map.of("STOKER_JOB_ID", "${STOKER_JOB_ID}", "STOKER_JOB_NAME", "${STOKER_JOB_NAME}");

    private PathFields() {}

    public static Optional<String> path(Fields fields, String name) {
        return path(fields, name, Map.of());
    }

    public static Optional<String> path(Fields fields, String name, Map<String, String> variables) {
        return fields.text(name).map(text -> plain(fields, name, text, variables));
    }

    public static List<String> paths(Fields fields, String name) {
        return fields.texts(name).orElse(List.of()).stream()
                .map(text -> plain(fields, name, text, Map.of()))
                .toList();
    }

    /// {@return a path that becomes a word of the command, and so may begin with a variable}
    public static Optional<String> word(Fields fields, String name) {
        return fields.text(name)
                .map(text -> {
                    String rest = VariablePrefix.of(text).map(VariablePrefix::rest).orElse(text);
                    return text.substring(0, text.length() - rest.length())
                            + plain(fields, name, rest, Map.of());
                });
    }

    private static String plain(
            Fields fields, String name, String text, Map<String, String> variables) {
        try {
            return PathText.plain(text, variables);
        } catch (IllegalArgumentException refused) {
            fields.wrong(name, String.valueOf(refused.getMessage()));
            return text;
        }
    }
}
