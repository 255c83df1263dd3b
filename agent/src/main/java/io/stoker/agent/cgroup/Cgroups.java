package io.stoker.agent.cgroup;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// The host's control groups, as far as this process may use them. Chosen once at start: version 2
/// where it has the memory controller, else version 1, else none, with a note that says why.
public sealed interface Cgroups
        permits Version1, Version2, CorePinning, LatePinning, Shaped, Cgroups.None {

    /// How often groups are tried that cannot be removed yet.
    int REMOVE_ATTEMPTS = 5;

    /// Time between two tries.
    long PAUSE_NANOS = 20_000_000;

    /// {@return what holds on this host}
    Isolation isolation();

    /// Makes the groups of one worker.
    ///
    /// @param name unique on this host
    /// @param limits those that this host does not know are left out
    Cell create(String name, Limits limits) throws IOException;

    /// {@return the groups of a worker that an agent before this one made}
    Cell find(String name);

    /// Sets the devices that a worker cannot open, also while it runs.
    ///
    /// @param closed all of them, as `c MAJOR:MINOR`
    /// @param changed the devices that may have been opened or closed since the last call
    default void closeDevices(String name, Set<String> closed, Set<String> changed)
            throws IOException {}

    /// Prepares the cpuset controller.
    ///
    /// @return the group below which workers get their cores; empty without that controller
    default Optional<Path> cpusets() throws IOException {
        return Optional.empty();
    }

    /// Lets a pinned worker run on enough CPUs for a higher limit.
    default void growCores(String name, int cpuMilli) throws IOException {}

    /// Renews limits that others can remove.
    ///
    /// @return why one is not in force
    default Optional<String> refresh() {
        return Optional.empty();
    }

    /// A worker has ended: other workers may have its cores.
    default void release(String name) {}

    /// {@return the groups that hold all workers' groups}
    List<Path> parents();

    /// {@return the groups that take the lease guard out of the agent's service, made or not}
    List<Path> guardGroups();

    /// {@return the guard's group, which does not share the workers' memory and CPU}
    static Path guardGroup(Path parent) {
        return parent.resolveSibling(parent.getFileName() + "-guard");
    }

    /// {@return the words that start a command in the [#guardGroups]} systemd ends every process in
    /// a unit's group with the unit, and the guard must live as long as any worker. The command
    /// joins before it forks, so none of its children stays behind. Where joining is not allowed,
    /// workers cannot leave the unit either and end with the guard.
    default List<String> guardPrefix() {
        String join =
                """
                while [ "$1" != -- ]; do mkdir -p "$1" && echo $$ > "$1/cgroup.procs"; shift; done
                shift; exec "$@"
                """;
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", join, "stoker-join"));
        guardGroups().forEach(group -> words.add(group.toString()));
        words.add("--");
        return words;
    }

    /// Removes every group without a process in it, and the workers' parents where none is left.
    default void removeParents() {
        for (int attempt = 0; attempt < REMOVE_ATTEMPTS; attempt++) {
            boolean gone = true;
            for (Path parent : parents()) {
                gone &= removeParent(parent);
                gone &= removeParent(guardGroup(parent));
            }
            if (gone) {
                return;
            }
            // Killed processes take a moment to die.
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static boolean removeParent(Path parent) {
        if (!Files.exists(parent)) {
            return true;
        }
        try (DirectoryStream<Path> groups =
                Files.newDirectoryStream(parent, group -> Files.isDirectory(group))) {
            for (Path group : groups) {
                Files.deleteIfExists(group);
            }
            Files.deleteIfExists(parent);
            return true;
        } catch (IOException inUse) {
            // A worker that goes on: the next agent finds it again.
            return false;
        }
    }

    /// Where to look.
    ///
    /// @param mount where control groups are mounted, usually `/sys/fs/cgroup`
    /// @param membership the file that tells this process's own groups, usually `/proc/self/cgroup`
    /// @param parent name of the group that will hold all workers of this agent
    record Places(Path mount, Path membership, String parent) {}

    /// {@return the control groups of this host, ready to use}
    static Cgroups choose(Places places) {

        List<String> tried = new ArrayList<>();
        Optional<Cgroups> chosen = Version2.open(places, tried);
        if (chosen.isEmpty()) {
            chosen = Version1.open(places, tried);
        }
        if (chosen.isEmpty()) {
            chosen = Version2.forDevicesOnly(places);
        }
        return chosen.orElseGet(() -> new None(String.join("; ", tried)));
    }

    /// No limits: workers may use what the machine has.
    record None(String why) implements Cgroups {
        @Override
        public Isolation isolation() {
            return new Isolation(
                    "none",
                    Set.of(),
                    "CPU and memory limits of jobs are not enforced on this host: "
                            + why
                            + "; run the agent as root, or in a delegated group"
                            + " (systemd: Delegate=yes), where workers end with the unit");
        }

        @Override
        public Cell create(String name, Limits limits) {
            return Cell.NONE;
        }

        @Override
        public Cell find(String name) {
            return Cell.NONE;
        }

        @Override
        public List<Path> parents() {
            return List.of();
        }

        @Override
        public List<Path> guardGroups() {
            return List.of();
        }
    }

    /// {@return this process's own group under a controller, empty controller name for version 2}
    static Optional<String> ownGroup(Places places, String controller) {
        try {
            return Files.readAllLines(places.membership()).stream()
                    .map(line -> line.split(":", 3))
                    .filter(parts -> parts.length == 3)
                    .filter(parts -> List.of(parts[1].split(",", -1)).contains(controller))
                    .map(parts -> parts[2])
                    .findFirst();
        } catch (IOException noControlGroups) {
            return Optional.empty();
        }
    }

    /// {@return a group below `root` on the path that the kernel printed}
    static Path below(Path root, String printed) {
        return root.resolve(printed.startsWith("/") ? printed.substring(1) : printed);
    }

    /// Removes one group. In a real tree only the directory itself counts; a copy made of plain
    /// files is emptied first. Groups that a container's engine made inside go too.
    static void removeGroup(Path group) throws IOException {
        // Most have neither members nor groups inside, and then their files need not be looked at.
        if (group.toFile().delete()) {
            return;
        }
        try (DirectoryStream<Path> inner =
                Files.newDirectoryStream(group, entry -> Files.isDirectory(entry))) {
            for (Path one : inner) {
                try {
                    removeGroup(one);
                } catch (NoSuchFileException removedMeanwhile) {
                    // The container's engine removes its groups too.
                }
            }
        }
        try {
            Files.deleteIfExists(group);
        } catch (IOException hasFilesOrMembers) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(group)) {
                for (Path file : files) {
                    if (Files.isDirectory(file) || file.startsWith("/sys")) {
                        throw hasFilesOrMembers;
                    }
                    Files.delete(file);
                }
            }
            Files.deleteIfExists(group);
        }
    }

    /// Makes the workers' parent group. An earlier agent may have left it under another account.
    static Path makeParent(Path group) throws IOException {
        if (!Files.isWritable(Files.createDirectories(group))) {
            throw new AccessDeniedException(group.toString());
        }
        return group;
    }
}
