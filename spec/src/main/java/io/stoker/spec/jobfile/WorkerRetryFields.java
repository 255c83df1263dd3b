package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.spec.document.FieldMessage;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Quantities;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads `retries.scope`, `group`, `replaceTimeout` and `joinTimeout`. They are applied last,
/// because they must suit the rest of the job.
record WorkerRetryFields(Fields retries, OptionalLong group, long replaceMillis, long joinMillis) {
    private static final long MIN_MILLIS = 1_000;
    private static final long MAX_MILLIS = 86_400_000;

    /// {@return the settings; empty unless the scope is `worker`}
    static Optional<WorkerRetryFields> read(Fields retries) {
        Optional<Boolean> worker = scope(retries);
        var read =
                new WorkerRetryFields(
                        retries,
                        retries.whole("group", 1, JobSpec.MAX_WORKERS),
                        timeout(retries, "replaceTimeout")
                                .orElse(WorkerRetries.DEFAULT.replaceMillis()),
                        timeout(retries, "joinTimeout").orElse(WorkerRetries.DEFAULT.joinMillis()));
        if (worker.orElse(retries.has("scope"))) {
            return Optional.of(read);
        }
        Stream.of("group", "replaceTimeout", "joinTimeout")
                .filter(retries::has)
                .forEach(key ->
                        retries.wrong(
                                key,
                                "has no effect with scope gang; add `scope: worker`, or leave it out"));
        return Optional.empty();
    }

    /// {@return whether `scope` is `worker`}
    static Optional<Boolean> scope(Fields retries) {
        return retries.choice("scope", new TreeMap<>(Map.of("gang", false, "worker", true)));
    }

    private static OptionalLong timeout(Fields retries, String key) {
        return retries.quantity(
                key,
                "a duration from 1s to 24h",
                text ->
                        Quantities.durationMillis(text, MAX_MILLIS).stream()
                                .filter(millis -> millis >= MIN_MILLIS)
                                .findFirst());
    }

    /// {@return the group: as written, else `elastic.step`, else `topology.segment`, else 1}
    int groupOf(JobSpec job) {
        return (int)
                group.orElse(
                        job.elastic().active()
                                ? job.elastic().step()
                                : Math.max(1, job.topology().segmentWorkers()));
    }

    JobSpec applyTo(JobSpec job) {
        var rules = new WorkerRetries(groupOf(job), replaceMillis, joinMillis);
        boolean ofGroup =
                FieldMessage.of(rules.problem(job).orElse("")).field().equals("retries.group");
        return retries.made(ofGroup ? "group" : "scope", job, () -> rules.applyTo(job));
    }
}
