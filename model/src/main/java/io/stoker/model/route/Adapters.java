package io.stoker.model.route;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// `route.adapters`: the model names of a revision that its base model never answers for. An engine
/// refuses an alias and an adapter that is not loaded alike, so only the file can tell them apart.
public final class Adapters {
    /// The label with the names, separated by commas.
    public static final String LABEL = "stoker.io/adapters";

    private static final Pattern FLAG =
            Pattern.compile("--(enable[-_]lora|lora[-_](modules|paths|adapters))");
    private static final Pattern VARIABLE = Pattern.compile("(^|_)(LORA|ADAPTERS)(_|$)");

    private Adapters() {}

    /// {@return the adapters of a replica with these labels}
    public static List<String> of(Map<String, String> labels) {
        return labels.get(LABEL) instanceof String names ? List.of(names.split(",")) : List.of();
    }

    /// {@return whether a replica's command or variables turn on the adapters of vLLM, SGLang or
    /// TGI}
    public static boolean areEnabled(String command, Set<String> variables) {
        return FLAG.matcher(command).find() || variables.stream().anyMatch(VARIABLE.asPredicate());
    }
}
