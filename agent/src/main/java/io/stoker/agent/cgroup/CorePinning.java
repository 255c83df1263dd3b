package io.stoker.agent.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a worker that asks for whole cores CPUs of its own. All other workers share the CPUs that
/// are left, or all CPUs when none is left. Safe for any thread.
public final class CorePinning implements Cgroups {
    private static final Logger LOG = LoggerFactory.getLogger(CorePinning.class);

    private final Cgroups inner;
    private final Path parent;
    private final Path notes;
    private final CoreTopology topology;
    private final SortedSet<Integer> all;
    private final Map<String, SortedSet<Integer>> pinned = new HashMap<>();

    private CorePinning(Cgroups inner, Path parent, Path notes, CoreTopology topology)
            throws IOException {
        this.inner = inner;
        this.parent = parent;
        this.notes = Files.createDirectories(notes);
        this.topology = topology;
        Path effective = parent.resolve("cpuset.cpus.effective");
        this.all = Cpusets.read(Files.exists(effective) ? effective : parent.resolve(Cpusets.CPUS));
        try (Stream<Path> files = Files.list(notes)) {
            files.forEach(file -> pinned.put(file.getFileName().toString(), Cpusets.read(file)));
        }
    }

    /// {@return `inner` with pinning, or as it is where cpusets cannot be used}
    ///
    /// @param notes a folder that tells the next agent which workers have which CPUs
    public static Cgroups over(Cgroups inner, Path notes, CoreTopology topology) {
        try {
            Optional<Path> parent = inner.cpusets();
            if (parent.isPresent()) {
                return new CorePinning(inner, parent.get(), notes, topology);
            }
            LOG.warn("pinCores: cores are not pinned, because the agent has no cpuset controller");
        } catch (IOException refused) {
            LOG.warn("pinCores: cores are not pinned: {}", refused.toString());
        }
        return inner;
    }

    @Override
    public Cell create(String name, Limits limits) throws IOException {
        Cell cell = inner.create(name, limits);
        return cell.with(assign(name, limits));
    }

    private synchronized Path assign(String name, Limits limits) throws IOException {
        // Workers that ended while no agent ran, or that never started.
        List.copyOf(pinned.keySet()).stream()
                .filter(one -> !Files.isDirectory(parent.resolve(one)))
                .forEach(this::release);
        Path group = Files.createDirectories(parent.resolve(name));
        restrictMemory(group, limits.gpuMask());
        Cpusets.inherit(group);
        int count = limits.cpuMilli() % 1_000 == 0 ? limits.cpuMilli() / 1_000 : 0;
        SortedSet<Integer> free = free();
        if (count == 0 || count > free.size()) {
            Cpusets.move(group, free.isEmpty() ? all : free);
            return group;
        }
        pin(name, topology.choose(count, limits.gpuMask(), free));
        return group;
    }

    private void pin(String name, SortedSet<Integer> own) throws IOException {
        Cpusets.write(notes.resolve(name), own);
        pinned.put(name, own);
        Cpusets.move(parent.resolve(name), own);
        moveUnpinned();
    }

    /// As at a start, a worker that cannot have whole cores shares those that are left.
    @Override
    public synchronized void growCores(String name, int cpuMilli) throws IOException {
        SortedSet<Integer> own = pinned.get(name);
        if (own == null || cpuMilli <= own.size() * 1_000) {
            return;
        }
        int more = cpuMilli / 1_000 - own.size();
        if (cpuMilli % 1_000 != 0 || more > free().size()) {
            release(name);
            return;
        }
        SortedSet<Integer> grown = topology.choose(more, topology.gpusNear(own), free());
        grown.addAll(own);
        pin(name, grown);
    }

    @Override
    public synchronized void release(String name) {
        if (pinned.remove(name) != null) {
            notes.resolve(name).toFile().delete();
            moveUnpinned();
        }
    }

    @Override
    public void closeDevices(String name, Set<String> closed, Set<String> changed)
            throws IOException {
        inner.closeDevices(name, closed, changed);
    }

    /// On Grace, the kernel would otherwise put a worker's pages into other jobs' GPUs.
    private void restrictMemory(Path group, long gpuMask) throws IOException {
        Path effective = parent.resolve("cpuset.mems.effective");
        if (!Files.exists(effective)) {
            // Version 1 does not hand down the nodes that a late driver has added.
            effective = parent.resolve("cpuset.mems");
            SortedSet<Integer> above = Cpusets.read(parent.resolveSibling("cpuset.mems"));
            if (!Cpusets.read(effective).containsAll(above)) {
                Cpusets.write(effective, above);
            }
        }
        SortedSet<Integer> nodes = Cpusets.read(effective);
        if (nodes.removeAll(topology.memoryOfOtherGpus(gpuMask)) && !nodes.isEmpty()) {
            Cpusets.write(group.resolve("cpuset.mems"), nodes);
        }
    }

    private SortedSet<Integer> free() {
        SortedSet<Integer> free = new TreeSet<>(all);
        pinned.values().forEach(free::removeAll);
        return free;
    }

    private void moveUnpinned() {
        SortedSet<Integer> free = free();
        for (String name : Objects.requireNonNullElse(parent.toFile().list(), new String[0])) {
            Path group = parent.resolve(name);
            if (Files.isDirectory(group) && !pinned.containsKey(name)) {
                try {
                    Cpusets.move(group, free.isEmpty() ? all : free);
                } catch (IOException failed) {
                    LOG.debug(
                            "worker {} keeps its CPUs; it may just have ended: {}",
                            name,
                            failed.toString());
                }
            }
        }
    }

    @Override
    public Cell find(String name) {
        Path group = parent.resolve(name);
        return Files.isDirectory(group) ? inner.find(name).with(group) : inner.find(name);
    }

    @Override
    public Isolation isolation() {
        return inner.isolation();
    }

    @Override
    public List<Path> parents() {
        return Stream.concat(inner.parents().stream(), Stream.of(parent)).distinct().toList();
    }

    @Override
    public List<Path> guardGroups() {
        return inner.guardGroups();
    }
}
