package io.stoker.kubernetes;

import io.stoker.kubernetes.object.Traits;
import io.stoker.kubernetes.object.Waits;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The waiting pods that start together, and their job.
final class Gang {
    static final String ALONE = "pod/";

    final String namespace;

    /// A gang's name, or for a pod on its own `pod/` and its UID.
    final String name;

    final Set<Tracked> waiting = new LinkedHashSet<>();

    /// Keys of the [io.stoker.kubernetes.object.Related] objects that it depends on.
    final Set<String> reads = new LinkedHashSet<>();

    /// 0 for none.
    long jobId;

    boolean explaining;

    /// Why it cannot be planned; null when it can.
    @Nullable Waits problem;

    /// The version of nodes and queues at which the problem was found.
    long problemVersion;

    /// Whether its job was planned with [Conflicts.Reach#PREEMPTING].
    boolean stopsConflicts;

    /// Until when it preempts on offered nodes only, because a node without conflicts was refused.
    long unexplainedUntil;

    /// Of one of its pods; null when this leader has seen none.
    @Nullable Traits traits;

    /// Until when it keeps its turn while its pods are made again.
    long expectedUntil;

    /// Until when a new leader leaves its job as it is, for want of kube-scheduler's offers.
    long adoptedUntil;

    /// Since when it has no pods, or runs with too few; else 0.
    long shortSince;

    /// Since when its job waits while too few further pods run; else 0.
    long partialSince;

    long firstFilterAt;
    long progressAt;
    long displacedAt;

    /// How often its pods have ruled out each other's nodes since it last ran.
    int conflicts;

    long pausedUntil;
    String conflict = "";

    /// The domain chosen for its pod affinity, as a selector condition; empty for none.
    String domain = "";

    /// The domains in which kube-scheduler has not accepted it.
    final Set<String> tried = new TreeSet<>();

    /// Whether its job expresses the rules between its pods only in part.
    boolean approximated;

    /// A node for each pod by its UID, see [io.stoker.kubernetes.object.GangLayout]; usually empty.
    Map<String, String> layout = Map.of();

    long layoutUntil;

    @Nullable Restart restart;

    /// An attempt whose pods are being deleted, so that the gang starts again as a whole.
    record Restart(long epoch, long since, String why) {}

    Gang(String namespace, String name) {
        this.namespace = namespace;
        this.name = name;
    }

    boolean alone() {
        return name.startsWith(ALONE);
    }

    String key() {
        return namespace + "/" + name;
    }

    /// {@return the waiting pods in the order of their ranks}
    List<Tracked> ranked() {
        return waiting.stream()
                .sorted(
                        Comparator.comparingInt((Tracked one) -> one.needs().index())
                                .thenComparing(one -> one.pod.name()))
                .toList();
    }
}
