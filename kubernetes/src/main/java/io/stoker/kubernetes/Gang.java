package io.stoker.kubernetes;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The waiting pods that start together, and their job.
final class Gang {
    final String namespace;

    /// A gang's name, or for a pod on its own `pod/` and its UID.
    final String name;

    final Set<Tracked> waiting = new LinkedHashSet<>();

    /// Keys of the [io.stoker.kubernetes.object.Related] objects that it depends on.
    final Set<String> reads = new LinkedHashSet<>();

    /// 0 for none.
    long jobId;

    boolean explaining;

    /// Why it has no job; empty when it has one, or is about to.
    String problem = "";

    /// The version of nodes and queues that refused its job; -1 when none did.
    long refusedVersion = -1;

    Gang(String namespace, String name) {
        this.namespace = namespace;
        this.name = name;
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
