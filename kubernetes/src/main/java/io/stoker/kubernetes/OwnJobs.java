package io.stoker.kubernetes;

import io.stoker.model.NodeSelector;

/// What the pods of Stoker's own jobs have in common.
public final class OwnJobs {
    /// The port on which the replica of a service listens in its pod.
    public static final int PORT = 8080;

    static final NodeSelector NODES = NodeSelector.parse("!" + NodeSelector.TAINTED);

    private OwnJobs() {}
}
