package io.stoker.agent;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.agent.container.Registries;
import io.stoker.agent.mpi.MpiServer;
import io.stoker.model.feature.BindMount;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.MpiTypes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What this node's operator says about its images, cores and network.
///
/// @param pinCores whether whole cores are pinned; empty for only on a node with real GPUs
/// @param variables given to every worker, below its job's own
/// @param mounts given to every container
@RecordBuilder
public record HostSetup(
        Registries registries,
        Optional<Boolean> pinCores,
        Map<String, String> variables,
        List<BindMount> mounts) {
    /// No pulls and no variables.
    public static final HostSetup DEFAULT =
            new HostSetup(Registries.NONE, Optional.empty(), Map.of(), List.of());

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
                variables,
                List.of());
    }

    /// {@return the same, with unused images deleted after this time; 0 keeps them}
    ///
    /// @param cacheMib the limit of unpacked images
    public HostSetup withImageLimits(long millis, long cacheMib) {
        return HostSetupBuilder.builder(this)
                .registries(
                        new Registries(
                                registries.allowed(), registries.timeoutMillis(), millis, cacheMib))
                .build();
    }

    /// {@return the same with the settings of these names, which reach steps as variables}
    public HostSetup withMpi(String mpiDefault, String pmixLibrary) {
        if (!pmixLibrary.matches("(/\\P{Cntrl}{1,4095})?")) {
            throw new IllegalArgumentException(
                    "pmixLibrary: expected an absolute path such as /opt/pmix/lib/libpmix.so, found '%s'"
                            .formatted(pmixLibrary));
        }
        Map<String, String> all = new HashMap<>(variables);
        if (!pmixLibrary.isEmpty()) {
            all.put(MpiServer.LIBRARY, pmixLibrary);
        }
        try {
            if (!mpiDefault.isEmpty()) {
                all.put(MpiTypes.DEFAULT_VARIABLE, MpiTypes.require("mpiDefault", mpiDefault));
            }
        } catch (Misuse unknown) {
            throw new IllegalArgumentException(unknown.getMessage(), unknown);
        }
        return HostSetupBuilder.builder(this).variables(all).build();
    }

    /// {@return the same with the setting `nodeMounts`}
    public HostSetup withMounts(String text) {
        return HostSetupBuilder.builder(this)
                .mounts(BindMount.parse("nodeMounts", words(text.strip(), "\\s*,\\s*")))
                .build();
    }

    private static List<String> words(String text, String separator) {
        return Stream.of(text.split(separator, -1)).filter(word -> !word.isEmpty()).toList();
    }
}
