package io.stoker.agent.cgroup;

import io.stoker.agent.gpu.GpuDevice;
import io.stoker.agent.gpu.GpuInventory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Which CPUs are near which GPU, and which are threads of one physical core.
///
/// @param sys usually `/sys`
public record CoreTopology(Path sys, Supplier<GpuInventory> gpus) {
    /// {@return the NUMA nodes that are the memory of GPUs outside the mask}
    Set<Integer> memoryOfOtherGpus(long gpuMask) {
        GpuInventory now = gpus.get();
        Set<Integer> nodes = new TreeSet<>();
        now.devices().forEach(gpu -> nodes.add(gpu.memoryNode()));
        now.excluded().forEach(gpu -> nodes.add(gpu.memoryNode()));
        within(gpuMask).forEach(gpu -> nodes.remove(gpu.memoryNode()));
        return nodes;
    }

    private List<GpuDevice> within(long mask) {
        List<GpuDevice> all = gpus.get().devices();
        return IntStream.range(0, all.size())
                .filter(i -> (mask >>> i & 1) == 1)
                .mapToObj(all::get)
                .toList();
    }

    /// {@return `count` of the free CPUs} The GPUs take turns, each with the nearest CPU that is
    /// left, and the threads of a core follow each other.
    SortedSet<Integer> choose(int count, long gpuMask, SortedSet<Integer> free) {
        List<SortedSet<Integer>> near = new ArrayList<>();
        for (GpuDevice gpu : within(gpuMask)) {
            if (!gpu.pci().isEmpty()) {
                near.add(cpusNear(gpu));
            }
        }
        Map<Integer, Integer> cores = new HashMap<>();
        free.forEach(cpu -> cores.put(cpu, core(cpu)));
        List<Integer> left = new ArrayList<>(free);
        left.sort(Comparator.comparing(cpu -> cores.getOrDefault(cpu, cpu)));
        SortedSet<Integer> chosen = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            Set<Integer> wanted = near.isEmpty() ? Set.of() : near.get(i * near.size() / count);
            Integer cpu =
                    left.stream().filter(wanted::contains).findFirst().orElse(left.getFirst());
            left.remove(cpu);
            chosen.add(cpu);
        }
        return chosen;
    }

    /// {@return the mask of the GPUs that are near any of these CPUs}
    long gpusNear(Set<Integer> cpus) {
        List<GpuDevice> all = gpus.get().devices();
        return IntStream.range(0, all.size())
                .filter(i -> cpusNear(all.get(i)).stream().anyMatch(cpus::contains))
                .mapToLong(i -> 1L << i)
                .sum();
    }

    private SortedSet<Integer> cpusNear(GpuDevice gpu) {
        return Cpusets.read(sys.resolve("bus/pci/devices", gpu.pci(), "local_cpulist"));
    }

    private int core(int cpu) {
        SortedSet<Integer> threads =
                Cpusets.read(
                        sys.resolve(
                                "devices/system/cpu/cpu" + cpu + "/topology/thread_siblings_list"));
        return threads.isEmpty() ? cpu : threads.first();
    }
}
