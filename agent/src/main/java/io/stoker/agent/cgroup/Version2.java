package io.stoker.agent.cgroup;

import io.stoker.agent.cgroup.Isolation.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Control groups of version 2: one tree. A group that limits its children must hold no process of
/// its own, the root alone excepted. So the workers' parent stands below the root when this process
/// may write there, and otherwise below the agent's own group, whose processes first move into a
/// leaf.
///
/// @param mount where the tree is mounted
/// @param parent the group that holds all workers' groups
/// @param controllers those that hold for the workers
/// @param filters whether this process may attach a [DeviceFilter]
record Version2(Path mount, Path parent, List<String> controllers, boolean filters)
        implements Cgroups {
    private static final List<String> WANTED = List.of("memory", "cpu", "pids", "io");

    /// The usual weight is 100: workers come behind the journal of a controller on the same disk.
    private static final String WORKERS_IO_WEIGHT = "default 50";

    static Optional<Cgroups> open(Places places, List<String> tried) {
        Path root = places.mount();
        List<String> offered = words(root.resolve("cgroup.controllers"));
        if (!offered.contains("memory")) {
            tried.add(
                    Files.exists(root.resolve("cgroup.controllers"))
                            ? "version 2 at " + root + " offers no memory controller"
                            : "no version 2 tree at " + root);
            return Optional.empty();
        }
        Optional<Cgroups> atRoot = below(root, root, places.parent(), false, tried);
        if (atRoot.isPresent()) {
            return atRoot;
        }
        return Cgroups.ownGroup(places, "")
                .filter(own -> !own.equals("/"))
                .flatMap(
                        own -> below(root, Cgroups.below(root, own), places.parent(), true, tried));
    }

    /// {@return a tree without controllers, whose groups can still hide devices}
    static Optional<Cgroups> forDevicesOnly(Places places) {
        Path parent = places.mount().resolve(places.parent());
        if (!Files.exists(places.mount().resolve("cgroup.controllers"))) {
            return Optional.empty();
        }
        parent.toFile().mkdir();
        if (DeviceFilter.works(parent)) {
            return Optional.of(new Version2(places.mount(), parent, List.of(), true));
        }
        parent.toFile().delete();
        return Optional.empty();
    }

    private static Optional<Cgroups> below(
            Path mount, Path group, String name, boolean leave, List<String> tried) {
        try {
            Path parent = Cgroups.makeParent(group.resolve(name));
            if (leave) {
                moveOut(group, Files.createDirectories(group.resolve(name + "-agent")));
            }
            enable(group);
            enable(parent);
            List<String> held = words(parent.resolve("cgroup.subtree_control"));
            List<String> usable = WANTED.stream().filter(held::contains).toList();
            if (!usable.isEmpty()) {
                comeLast(parent);
                MemoryReserve.cap(parent, "memory.max");
                return Optional.of(new Version2(mount, parent, usable, DeviceFilter.works(parent)));
            }
            tried.add("no controller is handed down to " + parent);
        } catch (IOException notAllowed) {
            tried.add("cannot use the group " + group + " (" + notAllowed.getMessage() + ")");
        }
        return Optional.empty();
    }

    /// Kernels without weights for disks have no such file.
    private static void comeLast(Path parent) {
        Path weight = parent.resolve("io.weight");
        try {
            if (Files.exists(weight)) {
                Files.writeString(weight, WORKERS_IO_WEIGHT);
            }
        } catch (IOException notAllowed) {
            // All are equal then.
        }
    }

    private static void moveOut(Path group, Path leaf) throws IOException {
        for (String pid : words(group.resolve("cgroup.procs"))) {
            Files.writeString(leaf.resolve("cgroup.procs"), pid);
        }
    }

    private static void enable(Path group) throws IOException {
        List<String> offered = words(group.resolve("cgroup.controllers"));
        List<String> held = words(group.resolve("cgroup.subtree_control"));
        for (String controller : WANTED) {
            if (offered.contains(controller) && !held.contains(controller)) {
                try {
                    Files.writeString(group.resolve("cgroup.subtree_control"), "+" + controller);
                } catch (IOException notAllowed) {
                    if (controller.equals("memory") || controller.equals("cpu")) {
                        throw notAllowed;
                    }
                }
            }
        }
    }

    private static List<String> words(Path file) {
        try {
            String text = Files.readString(file).strip();
            return text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
        } catch (IOException absent) {
            return List.of();
        }
    }

    @Override
    public Isolation isolation() {
        Set<Held> held = EnumSet.noneOf(Held.class);
        for (String controller : controllers) {
            held.add(
                    switch (controller) {
                        case "memory" -> Held.MEMORY;
                        case "cpu" -> Held.CPU;
                        case "pids" -> Held.PROCESSES;
                        default -> Held.IO;
                    });
        }
        if (filters) {
            held.add(Held.DEVICES);
        }
        return Isolation.of("cgroup v2", held);
    }

    @Override
    public Cell create(String name, Limits limits) throws IOException {
        boolean limitMemory = limits.memoryMib() > 0 && controllers.contains("memory");
        boolean limitCpu = limits.cpuMilli() > 0 && controllers.contains("cpu");
        boolean limitProcesses = limits.processes() > 0 && controllers.contains("pids");
        List<String> disks = controllers.contains("io") ? limits.diskRate().disks() : List.of();

        Path group = Files.createDirectories(parent.resolve(name));

        if (limitMemory) {
            Files.writeString(group.resolve("memory.max"), Long.toString(limits.memoryMib() << 20));
            Path swap = group.resolve("memory.swap.max");
            if (Files.exists(swap)) {
                Files.writeString(swap, "0");
            }
        }
        if (limitCpu) {
            long quotaMicros = Limits.quotaMicros(limits.cpuMilli());
            Files.writeString(group.resolve("cpu.max"), quotaMicros + " " + Limits.PERIOD_MICROS);
        }
        for (String disk : disks) {
            long bytes = limits.diskRate().bytesPerSecond();
            Files.writeString(group.resolve("io.max"), disk + " rbps=" + bytes + " wbps=" + bytes);
        }
        if (limitProcesses) {
            Files.writeString(group.resolve("pids.max"), Integer.toString(limits.processes()));
        }
        return find(name);
    }

    @Override
    public void closeDevices(String name, Set<String> closed, Set<String> changed)
            throws IOException {
        DeviceFilter.replace(parent.resolve(name), List.copyOf(closed));
    }

    /// Engines take the group above their own by default, where no limit of the worker's holds.
    private String inside(Path group) {
        return "/" + mount.relativize(group).resolve("container");
    }

    @Override
    public Cell find(String name) {
        Path group = parent.resolve(name);
        return Files.isDirectory(group)
                ? new Cell(
                        List.of(group), Optional.of(group.resolve("memory.events")), inside(group))
                : Cell.NONE;
    }

    @Override
    public Optional<Path> cpusets() throws IOException {
        for (Path group : List.of(parent.resolve("..").normalize(), parent)) {
            if (!words(group.resolve("cgroup.controllers")).contains("cpuset")) {
                return Optional.empty();
            }
            Files.writeString(group.resolve("cgroup.subtree_control"), "+cpuset");
        }
        return Optional.of(parent);
    }

    @Override
    public List<Path> parents() {
        return List.of(parent);
    }

    @Override
    public List<Path> guardGroups() {
        return List.of(Cgroups.guardGroup(parent));
    }
}
