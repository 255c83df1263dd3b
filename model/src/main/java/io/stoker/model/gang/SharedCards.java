package io.stoker.model.gang;

import io.stoker.model.capacity.Allocation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The physical GPUs that hold several workers of one gang, as shares or as MIG slices.
public final class SharedCards {
    private SharedCards() {}

    /// {@return their masks, by node}
    public static SortedMap<Integer, Long> of(List<Allocation> workers) {
        var used = new TreeMap<Integer, Long>();
        var shared = new TreeMap<Integer, Long>();
        for (Allocation worker : workers) {
            long before = used.getOrDefault(worker.nodeId(), 0L);
            if ((before & worker.gpuMask()) != 0) {
                shared.merge(worker.nodeId(), before & worker.gpuMask(), (a, b) -> a | b);
            }
            used.put(worker.nodeId(), before | worker.gpuMask());
        }
        return shared;
    }
}
