package io.stoker.kubernetes.gang;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What one plan of a gang passes on to the next. A gang may be placed and refused several times
/// before it is bound, so this outlasts a [GangPhase].
public final class Planning {
    private static final long LAYOUT_MILLIS = 5_000;

    /// Time for kube-scheduler to forget the nodes of pods whose binds were refused.
    private static final long FORGET_MILLIS = 1_000;

    /// For its pod affinity.
    public final Domain affinity = new Domain();

    /// For the pods that share a new volume.
    public final Domain zone = new Domain();

    /// Whether its job expresses the rules between its pods only in part.
    public boolean approximated;

    /// Whether its job was planned for nodes with conflicting pods that it may stop.
    public boolean stopsConflicts;

    /// Whether its requests are rounded up to whole MiB.
    public boolean roundsUp;

    /// The pods that the minimums of its tasks need. They rank first.
    public Set<Tracked> required = Set.of();

    /// When a waiting pod last joined it.
    public long joinedAt;

    /// How often its pods have ruled out each other's nodes since it last ran.
    private int conflicts;

    private @Nullable Pause backoff;
    private OptionalLong distrustedUntil = OptionalLong.empty();
    private @Nullable Layout layout;
    private OptionalLong assumedUntil = OptionalLong.empty();

    public record Pause(long until, String why) {}

    /// @param nodes by the UID of each pod; empty if the search found none
    private record Layout(Map<String, String> nodes, long until) {}

    /// The value of a node label that some pods must share.
    public static final class Domain {
        /// A selector condition; empty for none.
        public String condition = "";

        public Set<Tracked> pods = Set.of();

        /// The conditions under which the gang did not fit, or was refused.
        public final Set<String> tried = new TreeSet<>();
    }

    /// kube-scheduler has refused a pod beside the others. The same plan would fail in the same
    /// way, and holds GPUs each time.
    public void backOff(long now, String why) {
        backoff = new Pause(now + (1_000L << Math.min(conflicts++, 6)), why);
        ruleOutAffinityDomain();
    }

    /// The gang gives back places that kube-scheduler has accepted.
    public void releaseAccepted(long now) {
        assumedUntil = OptionalLong.of(now + FORGET_MILLIS);
    }

    /// {@return whether an offer of this time may hold only beside the gang's former places}
    public boolean isOutdated(long offeredAt) {
        return offeredAt < assumedUntil.orElse(offeredAt);
    }

    public void ruleOutAffinityDomain() {
        affinity.tried.add(affinity.condition);
    }

    /// The gang fits its domain once it is planned for nodes that were not offered.
    public void widen(boolean preempts) {
        stopsConflicts = preempts;
        affinity.tried.remove(affinity.condition);
    }

    /// The gang preempts on offered nodes only, because a node without conflicts was refused.
    public void distrustConflicts(long now) {
        distrustedUntil = OptionalLong.of(now + GangPhase.PREPARE_MILLIS);
    }

    public void layOut(long now, Map<String, String> nodes) {
        layout = new Layout(nodes, now + LAYOUT_MILLIS);
    }

    public void expireLayout(long now) {
        layout = layout != null && now < layout.until() ? layout : null;
    }

    void dropLayout() {
        layout = null;
    }

    void succeed() {
        conflicts = 0;
        distrustedUntil = OptionalLong.empty();
        stopsConflicts = false;
        affinity.tried.clear();
    }

    public Optional<Pause> backoff(long now) {
        return Optional.ofNullable(backoff).filter(pause -> now < pause.until());
    }

    public boolean hadConflicts() {
        return conflicts > 0;
    }

    public boolean trustsConflicts(long now) {
        return now >= distrustedUntil.orElse(now);
    }

    public boolean searchedLayout() {
        return layout != null;
    }

    /// {@return a node for each pod by its UID; usually empty}
    public Map<String, String> layout() {
        return layout == null ? Map.of() : layout.nodes();
    }
}
