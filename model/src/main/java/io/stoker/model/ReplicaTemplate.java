package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// What each replica of a service runs. A change of it is a new revision.
///
/// A replica's job carries probes and drain time as labels, so that they reach its node, and still
/// hold after the service is deleted.
///
/// @param liveness restarts a replica that was ready once
/// @param drainMillis maximum time that a stop waits for open requests
@RecordBuilder
public record ReplicaTemplate(
        JobSpec job, Probe readiness, Optional<Probe> liveness, long drainMillis) {
    /// The label with the service's name.
    public static final String SERVICE = "stoker.io/service";

    /// The label with the service's name on the job of a workflow's step that rolls it out.
    public static final String ROLLOUT = "stoker.io/rollout";

    /// The label with the revision's number.
    public static final String REVISION = "stoker.io/revision";

    /// The label with the readiness probe, see [Probe#text].
    public static final String READINESS = "stoker.io/readiness";

    /// The label with the liveness probe.
    public static final String LIVENESS = "stoker.io/liveness";

    public static final long DEFAULT_DRAIN_MILLIS = 300_000;
    public static final long MAX_DRAIN_MILLIS = 3_600_000;

    /// The label with the drain time in milliseconds.
    public static final String DRAIN = "stoker.io/drain-millis";

    /// A check of a replica's port by its node.
    ///
    /// @param path of a `GET` that must answer 200 to 399; empty when a connection is enough
    /// @param failures in a row that make the probe fail
    public record Probe(String path, long periodMillis, long timeoutMillis, int failures) {
        private static final Pattern PATH = Pattern.compile("(/[!-~]{0,200})?");

        /// Begins the message of a probe that timed out.
        public static final String TIMED_OUT = "no answer within";

        public static final Probe READINESS = new Probe("", 1_000, 5_000, 3);
        public static final Probe LIVENESS = new Probe("", 10_000, 10_000, 3);

        public Probe {
            if (!PATH.matcher(path).matches()) {
                throw new IllegalArgumentException(
                        "http: expected a path such as /health, of at most 200 ASCII characters without spaces, found "
                                + path);
            }
            if (periodMillis < 100
                    || periodMillis > 3_600_000
                    || timeoutMillis < 100
                    || timeoutMillis > 600_000
                    || failures < 1) {
                throw new IllegalArgumentException(
                        "probe: expected a period of 100ms to 1h and a timeout of 100ms to 10m, found %d ms and %d ms"
                                .formatted(periodMillis, timeoutMillis));
            }
        }

        /// {@return the probe on one line}
        public String text() {
            return (periodMillis + " " + timeoutMillis + " " + failures + " " + path).strip();
        }

        /// {@return the probe of [#text]; empty for any other text}
        public static Optional<Probe> parse(String text) {
            String[] words = text.split(" ");
            try {
                return Optional.of(
                        new Probe(
                                words.length > 3 ? words[3] : "",
                                Long.parseLong(words[0]),
                                Long.parseLong(words[1]),
                                Integer.parseInt(words[2])));
            } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
                return Optional.empty();
            }
        }
    }

    public ReplicaTemplate {
        if (drainMillis < 0 || drainMillis > MAX_DRAIN_MILLIS) {
            throw new IllegalArgumentException(
                    "drain: expected 0 to 1h, found %d ms".formatted(drainMillis));
        }
        // The service replaces a replica that fails, with a backoff of its own.
        job = job.withKind(JobKind.SERVICE).withRetries(RetryRules.NONE);
    }

    /// {@return replicas that are ready when their port accepts connections}
    public static ReplicaTemplate of(JobSpec job) {
        return new ReplicaTemplate(job, Probe.READINESS, Optional.empty(), DEFAULT_DRAIN_MILLIS);
    }

    public ReplicaTemplate withJob(JobSpec value) {
        return ReplicaTemplateBuilder.builder(this).job(value).build();
    }

    /// {@return the job of one replica}
    public JobSpec replica(String service, int revision) {
        var labels = new TreeMap<>(job.labels());
        labels.put(SERVICE, service);
        labels.put(REVISION, Integer.toString(revision));
        labels.put(READINESS, readiness.text());
        liveness.ifPresent(probe -> labels.put(LIVENESS, probe.text()));
        labels.put(DRAIN, Long.toString(drainMillis));
        return job.withLabels(labels);
    }

    /// {@return the drain time of a replica's job; 0 for every other job}
    public static long drainMillis(JobSpec job) {
        String text = job.kind() == JobKind.SERVICE ? job.labels().get(DRAIN) : null;
        try {
            return text == null ? 0 : Math.clamp(Long.parseLong(text), 0, MAX_DRAIN_MILLIS);
        } catch (NumberFormatException malformed) {
            return 0;
        }
    }

    /// {@return whether a job only stands for a rollout, and is never placed}
    public static boolean isRollout(JobSpec job) {
        return job.kind() == JobKind.SERVICE && job.labels().containsKey(ROLLOUT);
    }
}
