package io.stoker.client.clusters;

import io.stoker.client.wire.ClientException;

/// A cluster may or may not have a job. The same submission to the same cluster with the same key
/// is safe, and finds out.
public final class UnknownOutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String cluster;
    private final String key;

    UnknownOutcomeException(String cluster, String key, ClientException cause) {
        super(
                "cluster %s may have accepted the job, so it was not sent to another cluster: %s"
                        .formatted(
                                cluster,
                                String.valueOf(cause.getMessage()).lines().findFirst().orElse("")),
                cause);
        this.cluster = cluster;
        this.key = key;
    }

    public String cluster() {
        return cluster;
    }

    /// {@return the submission's idempotency key}
    public String key() {
        return key;
    }
}
