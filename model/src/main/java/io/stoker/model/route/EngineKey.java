package io.stoker.model.route;

import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.Workload;
import io.stoker.model.level.ClusterFeature;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The key that a replica's engine asks for, and that gateways and probes send. It is added to the
/// order that starts a worker, so it is in no journal and changes no revision.
public final class EngineKey {
    /// The label with `route.engineKey`: a variable's name, or [#NONE].
    public static final String LABEL = "stoker.io/engine-key";

    /// The replica gets no key.
    public static final String NONE = "none";

    /// The names that the variable may have.
    public static final Pattern VARIABLE =
            Pattern.compile("(?!STOKER_|PORT$|PATH$)[A-Z_][A-Z0-9_]{0,62}");

    private EngineKey() {}

    /// {@return the variable of a job with these labels}
    public static Optional<String> variable(Map<String, String> labels) {
        return Optional.ofNullable(labels.get(LABEL))
                .filter(name -> VARIABLE.matcher(name).matches());
    }

    /// {@return whether a job's workers get a key} One that is started earlier has none, and
    /// ignores the key that gateways send.
    public static boolean isGiven(JobSpec job, int featureLevel) {
        if (job.labels().containsKey(LABEL)) {
            return variable(job.labels()).isPresent();
        }
        // An older controller would tell its gateways no key.
        return job.kind() == JobKind.SERVICE
                && job.labels().containsKey(ReplicaTemplate.SERVICE)
                && (job.workload() instanceof Workload.Exec
                        || job.workload() instanceof Workload.Script)
                && ClusterFeature.DEFAULT_ENGINE_KEYS.isOn(featureLevel);
    }

    /// A command that reads its key from a file, which other accounts cannot see in `ps`.
    ///
    /// @param text what that file must hold
    public record InFile(List<String> words, String text) {}

    /// Only a node can make such a file, so [#give] puts the key into the command.
    ///
    /// @param job as [#give] returns it
    /// @param words its command
    /// @param file where the text will be; SGLang wants a name that ends in `.yaml`
    /// @return empty unless the engine takes a file
    public static Optional<InFile> inFile(JobSpec job, List<String> words, String file) {
        return variable(job.labels())
                .map(job.environment()::get)
                .filter(key -> !key.isEmpty())
                .map(key ->
                        new InFile(
                                KnownEngines.withKeyFile(words, key, file),
                                "api-key: \"" + key + "\""))
                .filter(moved -> !moved.words().equals(words));
    }

    /// {@return the job as its worker gets it} Its label names the variable for the probes.
    ///
    /// @param key in hexadecimal; empty while the cluster has no signing key
    public static JobSpec give(JobSpec job, String key) {
        var variables = new TreeMap<>(job.environment());
        Optional<String> named = variable(job.labels());
        if (named.isPresent()) {
            variables.remove(JobSpec.SECRET + named.get());
            // The node refuses an empty key.
            variables.put(named.get(), key);
            return job.withEnvironment(variables);
        }
        if (key.isEmpty()) {
            return job;
        }
        List<String> unset =
                KnownEngines.variables(job.workload()).stream()
                        .filter(name ->
                                !variables.containsKey(name)
                                        && !variables.containsKey(JobSpec.SECRET + name)
                                        && !job.privateVariables().names().contains(name))
                        .toList();
        var labels = new TreeMap<>(job.labels());
        for (String name : unset) {
            variables.put(name, key);
            labels.putIfAbsent(LABEL, name);
        }
        return job.withEnvironment(variables)
                .withLabels(labels)
                .withWorkload(KnownEngines.withKeyOption(job.workload(), key));
    }
}
