package io.stoker.client.clusters;

import io.stoker.api.explain.Estimate;
import io.stoker.api.job.EstimatedStart;
import io.stoker.api.job.JobDryRun;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;

/// When one cluster would start a job.
///
/// @param client has found a controller that answers
/// @param delay the median forecast, zero for a start at once; empty when no start is foreseen
public record Offer(StokerClient client, Estimate estimate, Optional<Duration> delay) {
    private static final Duration NEVER = Duration.ofSeconds(Long.MAX_VALUE);

    /// The earliest start first. A free place beats a forecast of no delay.
    static final Comparator<Offer> EARLIEST =
            Comparator.comparing((Offer offer) -> !offer.estimate().startsNow())
                    .thenComparing(offer -> offer.delay().orElse(NEVER));

    static Offer ask(StokerClient client, Submission job) {
        // An estimate needs only the right to read; the dry run checks the right to submit.
        Record checked = client.jobs().submit(trial(job, true)).value();
        if (!(checked instanceof JobDryRun dryRun)) {
            throw new ClientException(
                    ClientException.Kind.INVALID,
                    "a workflow, schedule or service has no estimated start; name one cluster");
        }
        String dependencies = Objects.requireNonNullElse(dryRun.spec().dependencies(), "");
        if (!dependencies.isEmpty()) {
            throw new ClientException(
                    ClientException.Kind.INVALID,
                    "dependencies: %s means other jobs on each cluster; name one cluster"
                            .formatted(dependencies));
        }
        Estimate estimate = client.estimate(trial(job, false)).value();
        return new Offer(client, estimate, delay(client, estimate));
    }

    private static Submission trial(Submission job, boolean dryRun) {
        return new Submission(job.text(), job.user(), dryRun, ServerClient.newKey());
    }

    private static Optional<Duration> delay(StokerClient client, Estimate estimate) {
        if (estimate.startsNow()) {
            return Optional.of(Duration.ZERO);
        }
        EstimatedStart start = estimate.estimate();
        if (start == null || start.p50() == null) {
            return Optional.empty();
        }
        // Measured on the cluster's own clock, so that skew between clusters does not decide.
        String now = client.cluster().value().time();
        Duration delay =
                Duration.between(
                        now == null ? Instant.now() : Instant.parse(now),
                        Instant.parse(start.p50()));
        return Optional.of(delay.isNegative() ? Duration.ZERO : delay);
    }
}
