package io.stoker.kubernetes;

import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import java.util.List;
import java.util.function.Consumer;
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

    /// Whether it was deleted before it had ended.
    boolean interrupted;

    boolean calling;
    long callAt;
    @Nullable Class<?> lastCall;
    int failures;
    String told = "";
    String toldCode = "";
    long toldAt;

    /// Whether another scheduler's pod is to be preempted, so that its room counts as free.
    boolean displaced;

    /// Whether it must be in its gang's domain.
    boolean inDomain;

    /// Where the plan puts this waiting pod.
    @Nullable Place place;

    /// What kube-scheduler last said of it; null until it has offered nodes.
    @Nullable Offer offer;

    /// kube-scheduler's open `filter` call.
    SchedulerCalls.@Nullable Filter filter;

    /// kube-scheduler's open `bind` call.
    @Nullable Consumer<Extender.Answer> held;

    /// The last answer to `filter`; null before the first.
    Extender.@Nullable Kind answered;

    /// Whether kube-scheduler was told to try it again since that answer.
    boolean woken;

    /// When parked pods were released because its filters depend on them.
    long unparkedAt;

    /// A worker that is to get this pod.
    static final class Place {
        final Placement as;
        final String node;
        long since;

        /// Whether kube-scheduler got this node as an answer.
        boolean accepted;

        /// Whether kube-scheduler has found no node at all for the pod since it has this place.
        boolean rejected;

        Place(Placement as, String node, long since) {
            this.since = since;
            this.as = as;
            this.node = node;
        }
    }

    /// @param fingerprint of the offered nodes and of the cluster's nodes
    /// @param refused the nodes that suit its labels and tolerations, but were not offered
    record Offer(long fingerprint, List<String> refused, boolean empty) {}

    Tracked(Pod pod) {
        this.pod = pod;
        this.seen = pod;
    }

    boolean usesNode() {
        return !gone && !pod.node().isEmpty() && !pod.finished();
    }

    boolean alive() {
        return usesNode() && !pod.deleting();
    }

    void release(Extender.Answer answer) {
        if (held != null) {
            held.accept(answer);
            held = null;
        }
    }

    /// {@return whether two waiting pods ask for the same nodes and spread}
    boolean isLike(Tracked other) {
        return needs().selector().equals(other.needs().selector())
                && needs().tolerations().equals(other.needs().tolerations())
                && needs().filters().spreads().equals(other.needs().filters().spreads());
    }

    void unplace() {
        place = null;
        release(Extender.Answer.error("the pod is placed again"));
    }

    Needs needs() {
        return pod.needs().orElseThrow();
    }
}
