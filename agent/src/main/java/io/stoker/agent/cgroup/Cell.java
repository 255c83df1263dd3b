package io.stoker.agent.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The control groups of one worker: one directory under version 2, one per controller under
/// version 1.
///
/// @param directories the groups, made already
/// @param oomCounter file with a line `oom_kill N`; empty when memory is not limited here
/// @param containerGroup group for a container of this worker, from the top of the tree; empty
///   where an engine finds the right place by itself
/// @param trafficGroup the group of version 2 by which its packets are known; on a hybrid host it
///   is none of `directories`
public record Cell(
        List<Path> directories,
        Optional<Path> oomCounter,
        String containerGroup,
        Optional<Path> trafficGroup) {

    /// A worker without limits.
    public static final Cell NONE = new Cell(List.of(), Optional.empty(), "");

    private static final String ENGINE_LEAF = "engine";

    /// Where `stoker pam-adopt` puts SSH sessions, below the first group.
    private static final String LOGIN_LEAF = "login";

    public Cell {
        directories = List.copyOf(directories);
    }

    public Cell(List<Path> directories, Optional<Path> oomCounter, String containerGroup) {
        this(directories, oomCounter, containerGroup, Optional.empty());
    }

    Cell withTrafficGroup(Optional<Path> group) {
        return new Cell(directories, oomCounter, containerGroup, group);
    }

    private List<Path> groups() {
        return Stream.concat(directories.stream(), trafficGroup.stream()).distinct().toList();
    }

    /// {@return the files a process writes its number into to join}
    public List<Path> joins() {
        return groups().stream()
                .map(group -> hasLeaf(group) ? group.resolve(ENGINE_LEAF) : group)
                .map(group -> group.resolve("cgroup.procs"))
                .toList();
    }

    /// Under version 2 a group with controllers for its children holds no process. So the shim and
    /// the engine join a leaf beside the container's group.
    public void prepareForContainer() throws IOException {
        if (!containerGroup.isEmpty()) {
            Files.createDirectories(directories.getFirst().resolve(ENGINE_LEAF));
        }
    }

    /// {@return the engine's command, so that its container stays in the [#trafficGroup]} On a
    /// hybrid host, runc moves it to the top of version 2 if it sees that tree.
    public List<String> keepingContainer(List<String> engine) {
        if (groups().equals(directories)) {
            return engine;
        }
        String hide = "umount -l /sys/fs/cgroup/unified; exec \"$@\"";
        return Stream.concat(
                        Stream.of(
                                "/usr/bin/unshare",
                                "--mount",
                                "/bin/sh",
                                "-c",
                                hide,
                                "stoker-engine"),
                        engine.stream())
                .toList();
    }

    private boolean hasLeaf(Path group) {
        return !containerGroup.isEmpty() && Files.isDirectory(group.resolve(ENGINE_LEAF));
    }

    Cell with(Path group) {
        List<Path> all = new ArrayList<>(directories);
        all.add(group);
        return directories.contains(group)
                ? this
                : new Cell(all, oomCounter, containerGroup, trafficGroup);
    }

    /// {@return whether the kernel killed a process of this worker for the memory it used}
    public boolean oomKilled() {
        return oomKills() > 0;
    }

    /// {@return how many processes of this worker the kernel killed for the memory they used}
    public long oomKills() {
        if (oomCounter.isEmpty()) {
            return 0;
        }
        try {
            return Files.readAllLines(oomCounter.get()).stream()
                    .filter(line -> line.startsWith("oom_kill "))
                    .mapToLong(line -> Long.parseLong(line.substring(9).strip()))
                    .sum();
        } catch (IOException removed) {
            return 0;
        }
    }

    /// {@return whether this worker, with all groups inside its own, ever used all memory it may}
    /// Under version 1 it is the only sign of a kill in a container that an older agent started.
    public boolean filledMemory() {
        return oomCounter
                .map(counter -> {
                    long limit = number(counter.resolveSibling("memory.limit_in_bytes"));
                    long most = number(counter.resolveSibling("memory.max_usage_in_bytes"));
                    return most > 0 && most >= limit - (1 << 20);
                })
                .orElse(false);
    }

    private static long number(Path file) {
        try {
            return Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : 0;
        } catch (IOException removed) {
            return 0;
        }
    }

    /// {@return whether the kernel refused this worker a process or thread because it had too many}
    public boolean forksRefused() {
        for (Path directory : directories) {
            try {
                Path events = directory.resolve("pids.events");
                if (Files.exists(events)
                        && Files.readAllLines(events).stream()
                                .anyMatch(line ->
                                        line.startsWith("max ") && !line.strip().equals("max 0"))) {
                    return true;
                }
            } catch (IOException removed) {
                return false;
            }
        }
        return false;
    }

    /// From now on no process of this worker starts another: killing them one by one ends them all,
    /// however fast they multiply.
    public void stopForks() {
        for (Path directory : directories) {
            Path most = directory.resolve("pids.max");
            try {
                if (Files.exists(most)) {
                    Files.writeString(most, "0");
                }
            } catch (IOException removed) {
                // No group, no processes.
            }
        }
    }

    /// {@return the processes inside, whatever group or session they moved to, without [#logins]}
    public List<Long> members() {
        List<Long> members =
                new ArrayList<>(joins().stream().flatMap(Cell::processes).distinct().toList());
        if (!members.isEmpty()) {
            members.removeAll(logins());
        }
        return members;
    }

    /// {@return the processes of SSH sessions} They share the worker's limits and end with it, but
    /// are no part of its program.
    public List<Long> logins() {
        return directories.stream()
                .limit(1)
                .map(group -> group.resolve(LOGIN_LEAF))
                .filter(Files::isDirectory)
                .flatMap(group -> processes(group.resolve("cgroup.procs")))
                .toList();
    }

    private static Stream<Long> processes(Path file) {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> !line.isBlank())
                    .map(line -> Long.parseLong(line.strip()));
        } catch (IOException removed) {
            return Stream.empty();
        }
    }

    /// Removes the groups.
    ///
    /// @return whether they are gone; a group with a dying process in it cannot be removed yet
    public boolean remove() {
        boolean gone = true;
        for (Path directory : groups()) {
            try {
                if (Files.exists(directory)) {
                    Cgroups.removeGroup(directory);
                }
            } catch (IOException busy) {
                gone = false;
            }
        }
        return gone;
    }
}
