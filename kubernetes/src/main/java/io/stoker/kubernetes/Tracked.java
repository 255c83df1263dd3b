package io.stoker.kubernetes;

import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Pod;
import org.jspecify.annotations.Nullable;

/// A pod, and what is under way for it.
final class Tracked {
    /// As it is, or as it will be after [#unconfirmed].
    Pod pod;

    /// As the watch last showed it.
    Pod seen;

    /// A bind or a creation that the watch has not shown yet; it may have happened.
    @Nullable Call unconfirmed;

    @Nullable Gang gang;
    boolean gone;
    boolean calling;
    long callAt;
    @Nullable Class<?> lastCall;
    int failures;
    String told = "";
    String toldCode = "";
    long toldAt;

    Tracked(Pod pod) {
        this.pod = pod;
        this.seen = pod;
    }

    boolean usesNode() {
        return !gone && !pod.node().isEmpty() && !pod.finished();
    }

    Needs needs() {
        return pod.needs().orElseThrow();
    }
}
