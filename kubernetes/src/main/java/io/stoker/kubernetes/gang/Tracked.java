package io.stoker.kubernetes.gang;

import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Extender;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Placement;
import io.stoker.kubernetes.object.Pod;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A pod, and what is under way for it.
public final class Tracked {
    /// As it is, or as it will be after [#unconfirmed].
    public Pod pod;

    /// As the watch last showed it.
    public Pod seen;

    /// The same, before requests for a DeviceClass became claims.
    public Pod read;

    /// Whether another timeline bound it. It then has no placement, and is never stopped.
    public boolean foreign;

    /// Whether the last `filter` call was refused for offering its nominated node alone.
    public boolean nominationRefused;

    /// A bind or a creation that the watch has not shown yet; it may have happened.
    public @Nullable Call unconfirmed;

    public @Nullable Gang gang;
    public boolean gone;

    /// Whether it was deleted before it had ended.
    public boolean interrupted;

    public boolean calling;
    public long callAt;
    public @Nullable Class<?> lastCall;
    public int failures;
    public String told = "";
    public String toldCode = "";
    public long toldAt;

    /// Whether another scheduler's pod is to be preempted, so that its room counts as free.
    public boolean displaced;

    /// Whether another queue was charged for a claim that it still uses.
    public boolean claimFromOtherQueue;

    /// Present while a limit refuses what it has grown by.
    public @Nullable OverLimit overLimit;

    /// The reasons of the warnings that it gets only once.
    public List<String> warnings = List.of();

    /// Where the plan puts this waiting pod.
    public @Nullable Place place;

    /// What kube-scheduler last said of it; null until it has offered nodes.
    public @Nullable Offer offer;

    /// kube-scheduler's open `filter` call.
    public @Nullable Filter filter;

    /// kube-scheduler's open `bind` call.
    public @Nullable Consumer<Extender.Answer> held;

    /// The last answer to `filter`; null before the first.
    public Extender.@Nullable Kind answered;

    /// Whether kube-scheduler was told to try it again since that answer.
    public boolean woken;

    /// When parked pods were released because its filters depend on them.
    public long unparkedAt;

    /// A worker that is to get this pod.
    public static final class Place {
        public final Placement as;
        public final String node;
        public long since;

        /// Whether kube-scheduler got this node as an answer.
        public boolean accepted;

        /// Whether kube-scheduler has found no node at all for the pod since it has this place.
        public boolean rejected;

        public Place(Placement as, String node, long since) {
            this.since = since;
            this.as = as;
            this.node = node;
        }
    }

    public record OverLimit(long since, String why) {}

    /// An open `filter` call.
    public record Filter(
            String key,
            String uid,
            List<String> nodes,
            long since,
            Consumer<Extender.Answer> done) {}

    /// @param fingerprint of the offered nodes and of the cluster's nodes
    /// @param refused the nodes that suit its labels and tolerations, but were not offered
    public record Offer(long fingerprint, List<String> refused, boolean empty) {}

    public Tracked(Pod pod) {
        this.pod = pod;
        this.seen = pod;
        this.read = pod;
    }

    /// Takes the pod from the watch, which may not show a bind yet.
    public void see(Pod watched) {
        seen = watched;
        if (unconfirmed != null && watched.node().isEmpty()) {
            pod = watched.boundTo(pod.node(), pod.placement());
            return;
        }
        // Editing its annotations does not take a pod out of its job.
        boolean known =
                unconfirmed == null && pod.placement().isPresent() && !watched.node().isEmpty();
        pod = known || foreign ? watched.boundTo(watched.node(), pod.placement()) : watched;
        unconfirmed = null;
    }

    public void disown() {
        foreign = true;
        pod = pod.boundTo(pod.node(), Optional.empty());
    }

    public boolean usesNode() {
        return !gone && !pod.node().isEmpty() && !pod.finished();
    }

    public boolean alive() {
        return usesNode() && !pod.deleting();
    }

    public void release(Extender.Answer answer) {
        if (held != null) {
            held.accept(answer);
            held = null;
        }
    }

    /// {@return whether two waiting pods ask for the same nodes and spread}
    public boolean isLike(Tracked other) {
        return needs().selector().equals(other.needs().selector())
                && needs().tolerations().equals(other.needs().tolerations())
                && needs().filters().spreads().equals(other.needs().filters().spreads());
    }

    public void unplace() {
        place = null;
        release(Extender.Answer.error("the pod is placed again"));
    }

    public Needs needs() {
        return pod.needs().orElseThrow();
    }
}
