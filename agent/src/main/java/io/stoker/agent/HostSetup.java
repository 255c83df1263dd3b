package io.stoker.agent;

import io.stoker.agent.container.Registries;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What this node's operator says about its images, cores and network.
///
/// @param pinCores whether whole cores are pinned; empty for only on a node with real GPUs
/// @param variables given to every worker, below its job's own
public record HostSetup(
        Registries registries, Optional<Boolean> pinCores, Map<String, String> variables) {
    /// No pulls and no variables.
    public static final HostSetup DEFAULT =
            new HostSetup(Registries.NONE, Optional.empty(), Map.of());

    public HostSetup {
        variables = Map.copyOf(variables);
    }

    /// Reads the settings of the same names.
    ///
    /// @throws IllegalArgumentException that names the setting
    public static HostSetup parse(
            String imageRegistries, long pullTimeoutMillis, String pinCores, String nodeEnv) {
        if (!List.of("auto", "true", "false").contains(pinCores)) {
            throw new IllegalArgumentException(
                    "pinCores: expected auto, true or false, found '%s'".formatted(pinCores));
        }
        Map<String, String> variables = new HashMap<>();
        for (String word : words(nodeEnv, "\\s+")) {
            if (!word.matches("(?!STOKER_)[A-Za-z_]\\w*=[^\\x00]*")) {
                throw new IllegalArgumentException(
                        "nodeEnv: expected NAME=VALUE, separated by spaces, and no name that begins with STOKER_, found '%s'"
                                .formatted(word));
            }
            String[] parts = word.split("=", 2);
            variables.put(parts[0], parts[1]);
        }
        return new HostSetup(
                new Registries(words(imageRegistries, "[,\\s]+"), pullTimeoutMillis),
                pinCores.equals("auto") ? Optional.empty() : Optional.of(Boolean.valueOf(pinCores)),
                variables);
    }

    /// {@return the same, with unused images deleted after this time; 0 keeps them}
    ///
    /// @param cacheMib the limit of unpacked images
    public HostSetup withImageLimits(long millis, long cacheMib) {
        return new HostSetup(
                new Registries(registries.allowed(), registries.timeoutMillis(), millis, cacheMib),
                pinCores,
                variables);
    }

    private static List<String> words(String text, String separator) {
        return Stream.of(text.split(separator, -1)).filter(word -> !word.isEmpty()).toList();
    }
}
