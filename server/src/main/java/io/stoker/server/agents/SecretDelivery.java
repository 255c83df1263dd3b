package io.stoker.server.agents;

import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.access.UserSecret;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.VariablePrefix;
import io.stoker.server.secret.VariableCipher;
import io.stoker.server.view.ViewStore;
import io.stoker.trust.EncryptionKeys;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Puts the values of private variables and of a user's secrets into the order that starts a
/// worker, as plain variables, so agents of any version pass them on. The node looks for the other
/// names among its files.
record SecretDelivery(ViewStore views, EncryptionKeys keys) implements UnaryOperator<JobSpec> {

    /// Holds the reason in a job that cannot get its values. No job file has this name.
    static final String FAILURE = JobSpec.SECRET + "(failure)";

    /// Many variables can name one secret, and an oversized order would close the node's stream.
    private static final int MAX_CHARS = UserSecret.MAX_CHARS_PER_USER;

    @Override
    public JobSpec apply(JobSpec job) {
        return new VariableCipher(keys)
                .decrypted(job)
                .map(this::withSecrets)
                .orElseGet(() -> failing(job, VariableCipher.KEY_LOST));
    }

    private JobSpec withSecrets(JobSpec job) {
        if (!JobFeature.SECRETS.usedBy(job)) {
            return job;
        }
        var variables = new TreeMap<>(job.environment());
        var literal = new ArrayList<String>();
        int chars = 0;
        for (Map.Entry<String, String> entry : job.environment().entrySet()) {
            String key = entry.getKey();
            Optional<UserSecret> secret =
                    key.startsWith(JobSpec.SECRET)
                            ? views.secret(job.user(), entry.getValue())
                            : Optional.empty();
            if (secret.isEmpty()) {
                continue;
            }
            chars += secret.get().sealed().length();
            if (chars > MAX_CHARS) {
                return failing(
                        job,
                        "expected at most %d KiB of encrypted values in one job; name fewer"
                                .formatted(MAX_CHARS >> 10));
            }
            Optional<String> value =
                    keys.decrypt(secret.get().subject().id(), secret.get().sealed());
            if (value.isEmpty()) {
                return failing(
                        job,
                        "the controller lacks the key of %1$s; run `stoker secret set %1$s` again"
                                .formatted(entry.getValue()));
            }
            variables.remove(key);
            String name = key.substring(JobSpec.SECRET.length());
            variables.put(name, value.get());
            if (VariablePrefix.of(value.get()).isPresent()) {
                literal.add(name);
            }
        }
        // A name that stays private tells the node to replace nothing in its value.
        return job.withEnvironment(variables).withPrivateVariables(PrivateVariables.named(literal));
    }

    /// A reason is no valid name, so every agent fails the worker and reports the text.
    private static JobSpec failing(JobSpec job, String reason) {
        var variables = new TreeMap<>(job.environment());
        variables.keySet().removeIf(name -> name.startsWith(JobSpec.SECRET));
        variables.put(FAILURE, reason);
        return job.withEnvironment(variables).withPrivateVariables(PrivateVariables.NONE);
    }
}
