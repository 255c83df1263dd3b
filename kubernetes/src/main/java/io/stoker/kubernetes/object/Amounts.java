package io.stoker.kubernetes.object;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/// Quantities by resource name: CPU in thousandths, memory in MiB, all else in its own unit.
public record Amounts(SortedMap<String, Long> byName) {
    public static final String GPU = "nvidia.com/gpu";
    public static final String CPU = "cpu";
    public static final String MEMORY = "memory";
    public static final String PODS = "pods";
    public static final Amounts NONE = new Amounts(new TreeMap<>());

    public static Amounts of(long gpus, long cpuMilli, long memoryMib, long pods) {
        return new Amounts(
                new TreeMap<>(Map.of(GPU, gpus, CPU, cpuMilli, MEMORY, memoryMib, PODS, pods)));
    }

    public long get(String name) {
        return byName.getOrDefault(name, 0L);
    }

    /// {@return the quantity, limited to the range of an `int`}
    public int count(String name) {
        return Math.clamp(get(name), 0, Integer.MAX_VALUE);
    }

    public Amounts plus(Amounts other) {
        return merged(other, Long::sum);
    }

    public Amounts max(Amounts other) {
        return merged(other, Math::max);
    }

    private Amounts merged(Amounts other, BinaryOperator<Long> merge) {
        var all = new TreeMap<>(byName);
        other.byName.forEach((name, amount) -> all.merge(name, amount, merge));
        return new Amounts(all);
    }

    /// {@return a resource of which this does not fit beside `used`}
    public Optional<String> lacking(Amounts used, Amounts allocatable) {
        return byName.keySet().stream()
                .filter(name -> get(name) > 0 && get(name) + used.get(name) > allocatable.get(name))
                .findFirst();
    }

    /// {@return the resources that the brain does not count, of which there is any}
    public List<String> others() {
        return byName.keySet().stream()
                .filter(name -> get(name) > 0 && !List.of(GPU, CPU, MEMORY, PODS).contains(name))
                .toList();
    }
}
