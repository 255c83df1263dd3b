package io.stoker.client.clusters;

import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.wire.ClientException;
import java.util.Map;
import java.util.Optional;

/// The cluster where a job would start first. It never changes: idempotency keys hold within one
/// cluster, so a second cluster could run the job a second time.
public record Choice(Clusters.Answers<Offer> offers) {
    private static final int MAX_ATTEMPTS = 3;
    private static final long RETRY_MILLIS = 300;

    /// {@return the cluster's name; empty when none would take the job}
    public Optional<String> cluster() {
        return best().map(Map.Entry::getKey);
    }

    private Optional<Map.Entry<String, Offer>> best() {
        return offers.values().entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Offer.EARLIEST))
                .findFirst();
    }

    /// {@return the client of the chosen cluster}
    ///
    /// @throws ClientException that names each cluster's failure, when none would take the job
    public StokerClient client() {
        return best().orElseThrow(this::noCluster).getValue().client();
    }

    private ClientException noCluster() {
        StringBuilder message =
                new StringBuilder("no cluster accepts the job; nothing was submitted");
        offers.failures()
                .forEach((name, failure) ->
                        message.append(
                                "\n  %s: %s"
                                        .formatted(name, failure.getMessage())
                                        .replaceAll("(?<!^)\n", "\n  ")));
        // A cluster that did not answer might take the job later, so that kind of failure wins.
        boolean unanswered =
                offers.failures().values().stream()
                        .anyMatch(failure -> failure.kind().unanswered());
        return new ClientException(
                unanswered
                        ? ClientException.Kind.UNAVAILABLE
                        : offers.failures().values().stream()
                                .map(ClientException::kind)
                                .findFirst()
                                .orElse(ClientException.Kind.NOT_FOUND),
                message.toString());
    }

    /// Submits to the chosen cluster, and repeats the request under its key when the answer is
    /// lost.
    ///
    /// @throws UnknownOutcomeException when the cluster may have the job
    /// @throws ClientException when it refused the job
    public Reply<? extends Record> submit(Submission job) {
        StokerClient client = client();
        boolean unknown = false;
        for (int attempt = 1; ; attempt++) {
            try {
                return client.jobs().submit(job);
            } catch (ClientException failed) {
                boolean lost =
                        failed.kind().unanswered() || failed.kind() == ClientException.Kind.FAILED;
                // A later refusal, of an expired token for example, says nothing about a lost
                // answer.
                unknown |= lost;
                if (!unknown || job.dryRun()) {
                    throw failed;
                }
                if (!lost || attempt == MAX_ATTEMPTS || !pause(attempt)) {
                    throw new UnknownOutcomeException(cluster().orElseThrow(), job.key(), failed);
                }
            }
        }
    }

    private static boolean pause(int attempt) {
        try {
            Thread.sleep(RETRY_MILLIS * attempt);
            return true;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
