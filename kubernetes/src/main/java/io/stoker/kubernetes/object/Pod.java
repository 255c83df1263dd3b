package io.stoker.kubernetes.object;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.WorkerExit;
import java.util.Map;
import java.util.Optional;

/// A pod of any scheduler.
///
/// @param uid empty for a pod that Stoker is still making
/// @param node empty until it is bound
/// @param needs present while it waits for Stoker
@RecordBuilder
public record Pod(
        String namespace,
        String name,
        String uid,
        Amounts requests,
        String node,
        boolean deleting,
        Optional<Needs> needs,
        Optional<Placement> placement,
        Status status,
        Traits traits) {
    /// A pod without labels or an owner.
    public Pod(
            String namespace,
            String name,
            String uid,
            Amounts requests,
            String node,
            Optional<Needs> needs,
            Optional<Placement> placement) {
        this(
                namespace,
                name,
                uid,
                requests,
                node,
                false,
                needs,
                placement,
                Status.PENDING,
                needs.map(one -> Traits.of(one.member(), Traits.Owner.NONE, one.priority()))
                        .orElse(Traits.of(Needs.Member.ALONE, Traits.Owner.NONE, 0)));
    }

    public enum Phase {
        PENDING,
        RUNNING,
        SUCCEEDED,
        FAILED
    }

    /// @param exit why it failed, or why a pending pod cannot start
    public record Status(Phase phase, Optional<WorkerExit> exit, String address, boolean ready) {
        public static final Status PENDING = new Status(Phase.PENDING, Optional.empty(), "", false);
    }

    /// {@return what no two pods have at one time}
    public String key() {
        return namespace + "/" + name;
    }

    public boolean finished() {
        return status.phase() == Phase.SUCCEEDED || status.phase() == Phase.FAILED;
    }

    public boolean isNominatedByOthers() {
        return needs.isEmpty() && node.isEmpty() && !traits.nominated().isEmpty();
    }

    public boolean waits() {
        return needs.isPresent() && node.isEmpty() && !deleting && !finished();
    }

    public Pod boundTo(String nodeName, Optional<Placement> as) {
        return PodBuilder.builder(this)
                .node(nodeName)
                .needs(Optional.empty())
                .placement(as)
                .build();
    }

    public Pod with(Needs newNeeds, Traits newTraits) {
        return PodBuilder.builder(this).needs(Optional.of(newNeeds)).traits(newTraits).build();
    }

    public Pod with(boolean isDeleting, Status newStatus) {
        return PodBuilder.builder(this).deleting(isDeleting).status(newStatus).build();
    }

    public Pod with(Amounts newRequests, Traits newTraits) {
        return PodBuilder.builder(this).requests(newRequests).traits(newTraits).build();
    }

    public Pod annotated(Map<String, String> added) {
        return with(requests, traits.annotated(added));
    }
}
