package io.stoker.agent.cgroup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Which CPUs are near which GPU, and which are threads of one physical core.
///
/// @param cpuFolder usually `/sys/devices/system/cpu`
/// @param pciDevices for each GPU of the node, its folder in sysfs; empty where unknown
public record CoreTopology(Path cpuFolder, List<Optional<Path>> pciDevices) {

    /// {@return `count` of the free CPUs} The GPUs take turns, each with the nearest CPU that is
    /// left, and the threads of a core follow each other.
    SortedSet<Integer> choose(int count, long gpuMask, SortedSet<Integer> free) {
        List<SortedSet<Integer>> near = new ArrayList<>();
        for (int gpu = 0; gpu < pciDevices.size(); gpu++) {
            if ((gpuMask >>> gpu & 1) == 1) {
                pciDevices
                        .get(gpu)
                        .ifPresent(
                                device -> near.add(Cpusets.read(device.resolve("local_cpulist"))));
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

    private int core(int cpu) {
        SortedSet<Integer> threads =
                Cpusets.read(cpuFolder.resolve("cpu" + cpu + "/topology/thread_siblings_list"));
        return threads.isEmpty() ? cpu : threads.first();
    }
}
