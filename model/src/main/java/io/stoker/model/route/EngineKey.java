package io.stoker.model.route;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// `route.engineKey`: the variable in which a replica gets a key that gateways and probes send.
public final class EngineKey {
    /// The label with the variable's name. The key itself is not in the journal.
    public static final String LABEL = "stoker.io/engine-key";

    /// The names that the variable may have.
    public static final Pattern VARIABLE =
            Pattern.compile("(?!STOKER_|PORT$|PATH$)[A-Z_][A-Z0-9_]{0,62}");

    private EngineKey() {}

    /// {@return the variable of a job with these labels}
    public static Optional<String> variable(Map<String, String> labels) {
        return Optional.ofNullable(labels.get(LABEL))
                .filter(name -> VARIABLE.matcher(name).matches());
    }
}
