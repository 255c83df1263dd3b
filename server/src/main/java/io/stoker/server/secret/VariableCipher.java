package io.stoker.server.secret;

import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.interactive.Notification;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/// Moves values between a job's environment and its [PrivateVariables]. Equal values of one user
/// give equal bytes, so similar jobs share them in the journal and the heap, and equal submissions
/// stay equal. Its methods may read the key from the disk.
public record VariableCipher(EncryptionKeys keys) {

    /// Why a job does not start.
    public static final String KEY_LOST =
            "the controller lacks the key of this job's private variables; submit the job again, or have an operator restore the folder ca from a backup that was made with --authority, and requeue the job";

    /// {@return the job with these variables of its environment encrypted}
    ///
    /// @param earlier of the job that it replaces. Unchanged values keep their bytes, although the
    ///   key may have been renewed
    /// @throws IOException with the remedy, when this controller has no key
    public JobSpec encrypted(JobSpec job, List<String> names, PrivateVariables earlier)
            throws IOException {
        EncryptionKeys.Repeatable cipher = keys.repeatable(job.user());
        var plain = new TreeMap<>(job.environment());
        var encrypted = new TreeMap<>(job.privateVariables().encrypted());
        for (String name : names) {
            String value = plain.getOrDefault(name, "");
            plain.remove(name);
            encrypted.put(
                    name,
                    earlier.encrypted().get(name) instanceof String known
                                    && decrypted(name, known).filter(value::equals).isPresent()
                            ? known
                            : new String(
                                    cipher.encrypt(context(name), value),
                                    StandardCharsets.ISO_8859_1));
        }

        return job.toBuilder()
                .environment(plain)
                .privateVariables(new PrivateVariables(encrypted).withValues())
                .build();
    }

    /// {@return the job with its webhook's URL encrypted, and masked in its environment}
    public JobSpec withEncryptedWebhook(JobSpec job, Notification asked, PrivateVariables earlier)
            throws IOException {
        JobSpec hidden = encrypted(job, List.of(Notification.WEBHOOK), earlier);
        var variables = new TreeMap<>(hidden.environment());
        variables.put(Notification.WEBHOOK, asked.masked().webhook());
        return hidden.withEnvironment(variables);
    }

    /// {@return a masked notification with its URL; empty when the job has no such URL, or it
    /// cannot be decrypted}
    public Optional<Notification> unmasked(Notification masked, JobSpec job) {
        return Optional.ofNullable(job.privateVariables().encrypted().get(Notification.WEBHOOK))
                .flatMap(encrypted -> decrypted(Notification.WEBHOOK, encrypted))
                .map(url -> new Notification(masked.on(), url, masked.to()))
                .filter(whole -> whole.masked().equals(masked));
    }

    /// {@return the job with all values in its environment; empty when one cannot be decrypted}
    public Optional<JobSpec> decrypted(JobSpec job) {
        if (job.privateVariables().isEmpty()) {
            return Optional.of(job);
        }
        var variables = new TreeMap<>(job.environment());
        for (Map.Entry<String, String> one : job.privateVariables().encrypted().entrySet()) {
            if (!variables.containsKey(one.getKey())) {
                Optional<String> value = decrypted(one.getKey(), one.getValue());
                if (value.isEmpty()) {
                    return Optional.empty();
                }
                variables.put(one.getKey(), value.get());
            }
        }
        return Optional.of(
                job.toBuilder()
                        .environment(variables)
                        .privateVariables(PrivateVariables.NONE)
                        .build());
    }

    /// {@return the job without the variables that only repeat one of its encrypted values}
    public JobSpec withoutRepeated(JobSpec job) {
        var variables = new TreeMap<>(job.environment());
        job.privateVariables()
                .encrypted()
                .forEach((name, encrypted) -> {
                    if (variables.containsKey(name)) {
                        decrypted(name, encrypted)
                                .ifPresent(value -> variables.remove(name, value));
                    }
                });
        if (!variables.containsKey(Notification.WEBHOOK)) {
            Notification.of(job.environment())
                    .filter(asked -> !asked.webhook().isEmpty())
                    .ifPresent(
                            asked -> variables.put(Notification.WEBHOOK, asked.masked().webhook()));
        }
        return job.withEnvironment(variables);
    }

    /// {@return one variable's value; empty when it cannot be decrypted}
    public Optional<String> decrypted(String name, String encrypted) {
        return keys.decrypt(context(name), encrypted.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// {@return what turns a request's hash into one that confirms no guess of its passwords}
    public LongUnaryOperator mask(String user) throws IOException {
        EncryptionKeys.Repeatable cipher = keys.repeatable(user);
        return hash -> ByteBuffer.wrap(cipher.hash("request", Long.toString(hash))).getLong();
    }

    /// Unlike that of a user's secret, it has no slash.
    private static String context(String name) {
        return "variable " + name;
    }
}
