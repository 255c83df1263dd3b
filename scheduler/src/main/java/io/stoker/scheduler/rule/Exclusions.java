package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.reservation.Excluded;
import io.stoker.scheduler.reservation.WindowIndex;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The nodes and GPUs that one run may not use, each with its reason.
public final class Exclusions {

    /// Read only.
    public static final Exclusions NONE = new Exclusions();

    /// Entries that are copied or passed in the time of one step of a cycle.
    private static final int ENTRIES_PER_STEP = 8;

    final BitSet nodes = new BitSet(0);
    final TreeMap<Integer, Long> gpus = new TreeMap<>();
    final TreeMap<String, BitSet> byRole = new TreeMap<>();
    final List<Allocation> held = new ArrayList<>();
    private final List<Excluded> entries = new ArrayList<>();
    private Optional<PendingReason> first = Optional.empty();

    public void nodes(BitSet excluded, PendingReason reason) {
        if (excluded.isEmpty()) {
            return;
        }
        nodes.or(excluded);
        add(new Excluded("", excluded, Excluded.WHOLE_NODE, reason));
    }

    void nodesOfRole(String role, BitSet excluded, PendingReason reason) {
        byRole.computeIfAbsent(role, _ -> new BitSet()).or(excluded);
        add(new Excluded(role, excluded, Excluded.WHOLE_NODE, reason));
    }

    public void gpus(int node, long mask, PendingReason reason) {
        gpus.merge(node, mask, (one, other) -> one | other);
        add(Excluded.gpus(node, mask, reason));
    }

    void windows(WindowIndex.Overlap overlap) {
        if (!overlap.parts().isEmpty()) {
            nodes.or(overlap.nodes());
            overlap.gpus()
                    .forEach((node, mask) -> gpus.merge(node, mask, (one, other) -> one | other));
            entries.addAll(overlap.parts());
            first = first.or(() -> Optional.of(overlap.parts().getFirst().reason()));
        }
    }

    /// {@return the counted work of collecting or applying them}
    int steps() {
        return gpus.size()
                + Math.ceilDiv(
                        entries.size() + held.size() + nodes.length() / Long.SIZE,
                        ENTRIES_PER_STEP);
    }

    /// Keeps whatever is free of a place, while the rest of its node and of its shared GPUs stays
    /// usable.
    void hold(List<Allocation> place, PendingReason reason) {
        held.addAll(place);
        first = first.or(() -> Optional.of(reason));
    }

    private void add(Excluded entry) {
        if (!entry.nodes().isEmpty()) {
            entries.add(entry);
            first = first.or(() -> Optional.of(entry.reason()));
        }
    }

    /// {@return the GPUs of a node that no role may use}
    public long gpusOn(int node) {
        return nodes.get(node) ? -1L : gpus.isEmpty() ? 0 : gpus.getOrDefault(node, 0L);
    }

    public boolean onlyWholeNodes() {
        return gpus.isEmpty() && held.isEmpty();
    }

    public boolean isEmpty() {
        return first.isEmpty();
    }

    /// {@return the reason of the first rule that excludes anything}
    public Optional<PendingReason> reason() {
        return first;
    }

    /// {@return the reason of the first rule that excludes one of these places}
    public Optional<PendingReason> reason(JobSpec job, List<Allocation> workers) {
        List<String> roles =
                byRole.isEmpty()
                        ? List.of()
                        : workers.stream().map(worker -> roleOf(job, worker.rank())).toList();
        for (Excluded entry : entries) {
            for (int i = 0; i < workers.size(); i++) {
                Allocation worker = workers.get(i);
                if (entry.nodes().get(worker.nodeId())
                        && (entry.gpuMask() == Excluded.WHOLE_NODE
                                || (entry.gpuMask() & worker.gpuMask()) != 0)
                        && (entry.role().isEmpty() || entry.role().equals(roles.get(i)))) {
                    return Optional.of(entry.reason());
                }
            }
        }
        return Optional.empty();
    }

    /// {@return the name of a rank's role; empty for a gang without roles}
    public static String roleOf(JobSpec job, int rank) {
        // A successor's number is beyond the ranks, and its job is narrowed to its role.
        return job.roles().isEmpty() ? "" : job.roles().get(RolePrograms.indexOf(job, rank)).name();
    }

    /// {@return the nodes that are excluded whole for a role; the empty name stands for a gang
    /// without roles}
    public BitSet nodesOf(String role) {
        BitSet all = (BitSet) nodes.clone();
        all.or(byRole.getOrDefault(role, nodes));
        return all;
    }

    /// {@return the excluded GPUs of nodes that are not excluded whole; read only}
    public SortedMap<Integer, Long> gpus() {
        return gpus;
    }

    /// Equal exclusions leave the same places, whatever their reasons.
    @Override
    public boolean equals(@Nullable Object object) {
        return this == object
                || object instanceof Exclusions other
                        && nodes.equals(other.nodes)
                        && gpus.equals(other.gpus)
                        && byRole.equals(other.byRole)
                        && held.equals(other.held);
    }

    @Override
    public int hashCode() {
        return Objects.hash(nodes, gpus, byRole, held);
    }
}
