package io.stoker.kubernetes.object;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The calls of a kube-scheduler that has Stoker as its extender. Only the leader can answer them.
public interface Extender {
    /// Stands before Stoker's part of the message of an unschedulable pod.
    String REASON = "reason from Stoker: ";

    /// @param text the node's name, or why the pod waits
    record Answer(Kind kind, String text) {
        public static Answer error(String why) {
            return new Answer(Kind.ERROR, why);
        }
    }

    enum Kind {
        NODE,
        /// More nodes would help. Autoscalers act on this answer alone.
        UNSCHEDULABLE,
        /// kube-scheduler asks again after its backoff.
        ERROR
    }

    /// @param nodes those that pass kube-scheduler's own filters
    CompletableFuture<Answer> filter(String namespace, String name, String uid, List<String> nodes);

    /// Completes when the pod is bound with its gang, or cannot be. Cancel the result when the
    /// caller has disconnected.
    CompletableFuture<Answer> bind(String namespace, String name, String uid, String node);
}
