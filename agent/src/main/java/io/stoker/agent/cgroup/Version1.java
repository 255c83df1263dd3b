package io.stoker.agent.cgroup;

import io.stoker.agent.cgroup.Isolation.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Control groups of version 1: a tree for each controller. Workers' groups stand below the agent's
/// own group where that can be seen, so that a limit on the agent's group still holds for them.
///
/// @param groups for each kind of limit, the group that holds all workers' groups
/// @param tracking the same group in the trees by which systemd knows a unit's processes:
///   `systemd`, and `unified` on a hybrid host
/// @param places where the cpuset tree is looked for, once cores are to be pinned
record Version1(Map<Held, Path> groups, List<Path> tracking, Places places) implements Cgroups {

    Version1 {
        groups = Collections.unmodifiableMap(new EnumMap<>(groups));
    }

    static Optional<Cgroups> open(Places places, List<String> tried) {
        Map<Held, Path> groups = new EnumMap<>(Held.class);
        for (Held held : Held.values()) {
            parent(places, controller(held), tried).ifPresent(parent -> groups.put(held, parent));
        }
        if (groups.get(Held.DEVICES) instanceof Path devices && !DeviceLists.work(devices)) {
            groups.remove(Held.DEVICES);
            devices.toFile().delete();
        }
        if (groups.get(Held.MEMORY) instanceof Path memory) {
            MemoryReserve.cap(memory, "memory.limit_in_bytes");
        }
        boolean useful = groups.containsKey(Held.MEMORY) || groups.containsKey(Held.CPU);
        List<Path> tracking =
                Stream.of("systemd", "unified")
                        .map(places.mount()::resolve)
                        .filter(tree -> Files.isWritable(tree.resolve("cgroup.procs")))
                        .map(tree -> tree.resolve(places.parent()))
                        .toList();
        return useful ? Optional.of(new Version1(groups, tracking, places)) : Optional.empty();
    }

    private static String controller(Held held) {
        return switch (held) {
            case MEMORY -> "memory";
            case CPU -> "cpu";
            case PROCESSES -> "pids";
            case DEVICES -> "devices";
            case IO -> "blkio";
        };
    }

    private static Optional<Path> parent(Places places, String controller, List<String> tried) {
        Path root = places.mount().resolve(controller);
        if (!Files.exists(root.resolve("cgroup.procs"))) {
            tried.add("no version 1 controller '" + controller + "' at " + root);
            return Optional.empty();
        }
        Set<Path> candidates = new LinkedHashSet<>();
        Cgroups.ownGroup(places, controller)
                .ifPresent(own -> candidates.add(Cgroups.below(root, own)));
        candidates.add(root);
        for (Path candidate : candidates) {
            Path parent = candidate.resolve(places.parent());
            try {
                if (Files.isDirectory(candidate)) {
                    return Optional.of(Cgroups.makeParent(parent));
                }
            } catch (IOException notAllowed) {
                tried.add("cannot make a group in " + candidate);
            }
        }
        return Optional.empty();
    }

    @Override
    public Isolation isolation() {
        return Isolation.of("cgroup v1", groups.keySet());
    }

    @Override
    public Cell create(String name, Limits limits) throws IOException {
        List<Path> made = new ArrayList<>();
        // Also without a limit: else the worker would share the agent's groups, outside the memory
        // cap, and each of its threads would get as much CPU as one of the agent's.
        Optional<Path> oomCounter = Optional.empty();
        if (groups.containsKey(Held.MEMORY)) {
            oomCounter = Optional.of(make(Held.MEMORY, name, made).resolve("memory.oom_control"));
        }
        if (groups.containsKey(Held.CPU)) {
            make(Held.CPU, name, made);
        }
        if (groups.containsKey(Held.MEMORY) && limits.memoryMib() > 0) {
            Path group = parent(Held.MEMORY).resolve(name);
            String bytes = Long.toString(limits.memoryMib() << 20);
            Files.writeString(group.resolve("memory.limit_in_bytes"), bytes);
            Path withSwap = group.resolve("memory.memsw.limit_in_bytes");
            if (Files.exists(withSwap)) {
                Files.writeString(withSwap, bytes);
            }
        }
        if (groups.containsKey(Held.CPU) && limits.cpuMilli() > 0) {
            Path group = parent(Held.CPU).resolve(name);
            Files.writeString(
                    group.resolve("cpu.cfs_period_us"), Long.toString(Limits.PERIOD_MICROS));
            Files.writeString(
                    group.resolve("cpu.cfs_quota_us"),
                    Long.toString(Limits.quotaMicros(limits.cpuMilli())));
        }
        if (groups.containsKey(Held.PROCESSES) && limits.processes() > 0) {
            Path group = make(Held.PROCESSES, name, made);
            Files.writeString(group.resolve("pids.max"), Integer.toString(limits.processes()));
        }
        if (groups.containsKey(Held.DEVICES)) {
            make(Held.DEVICES, name, made);
        }
        if (groups.containsKey(Held.IO) && !limits.diskRate().disks().isEmpty()) {
            Path group = make(Held.IO, name, made);
            for (String disk : limits.diskRate().disks()) {
                String line = disk + " " + limits.diskRate().bytesPerSecond();
                Files.writeString(group.resolve("blkio.throttle.read_bps_device"), line);
                Files.writeString(group.resolve("blkio.throttle.write_bps_device"), line);
            }
        }
        return new Cell(made, oomCounter, "");
    }

    @Override
    public void closeDevices(String name, Set<String> closed, Set<String> changed)
            throws IOException {
        DeviceLists.update(parent(Held.DEVICES).resolve(name), closed, changed);
    }

    private Path make(Held held, String name, List<Path> made) throws IOException {
        Path group = Files.createDirectories(parent(held).resolve(name));
        made.add(group);
        return group;
    }

    private Path parent(Held held) {
        return Optional.ofNullable(groups.get(held)).orElseThrow();
    }

    @Override
    public Cell find(String name) {
        List<Path> found =
                groups.values().stream()
                        .map(parent -> parent.resolve(name))
                        .filter(Files::isDirectory)
                        .toList();
        Optional<Path> oomCounter =
                Optional.ofNullable(groups.get(Held.MEMORY))
                        .map(parent -> parent.resolve(name))
                        .filter(Files::isDirectory)
                        .map(group -> group.resolve("memory.oom_control"));
        return new Cell(found, oomCounter, "");
    }

    @Override
    public Optional<Path> cpusets() throws IOException {
        Optional<Path> parent = parent(places, "cpuset", new ArrayList<>());
        if (parent.isPresent()) {
            Cpusets.inherit(parent.get());
        }
        return parent;
    }

    @Override
    public List<Path> parents() {
        return Stream.concat(groups.values().stream(), tracking.stream()).toList();
    }

    @Override
    public List<Path> guardGroups() {
        return parents().stream().map(Cgroups::guardGroup).toList();
    }
}
