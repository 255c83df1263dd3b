package io.stoker.agent.sandbox;

import io.stoker.agent.container.Container.Mount;
import io.stoker.agent.container.Image;
import io.stoker.agent.container.RootlessContainer;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.feature.BindMount;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Adds `nodeMounts` and a job's `mounts` to one container. `stage.sh` opens their sources. This
/// class guards their targets: the engine creates a missing one as root, which must not happen in a
/// folder of the node that another user chose.
final class ContainerMounts {
    private static final int MAX_LINKS = 40;
    private static final Path TMP = Path.of("/tmp");

    /// @param source on the node
    /// @param mount what the engine is told
    private record Entry(Path source, Mount mount, boolean writable, boolean ofJob) {
        Path target() {
            return mount.target();
        }

        boolean keepsName() {
            return source.equals(target());
        }
    }

    private final Image image;
    private final WorkerDirectory directory;
    private final Optional<ChosenFolders> chosen;
    private final List<Entry> added = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();
    private final Set<Path> madeInTmp = new HashSet<>();

    ContainerMounts(Image image, WorkerDirectory directory, Optional<ChosenFolders> chosen) {
        this.image = image;
        this.directory = directory;
        this.chosen = chosen;
    }

    void add(List<BindMount> mounts, boolean ofJob) throws IOException, Program.NotRunnable {
        String become =
                chosen.filter(_ -> ofJob)
                        .map(one -> String.join(" ", one.user().become()))
                        .orElse("");
        for (BindMount one : mounts) {
            Path target = inImage(Path.of(one.target()));
            for (String name : List.of("/proc", "/sys", "/dev")) {
                Path kernel = inImage(Path.of(name));
                if (target.startsWith(kernel) || kernel.startsWith(target)) {
                    throw overlap(Path.of(one.target()), Path.of(name));
                }
            }
            // The script marks those that are read-only, by the entry or on the node.
            added.add(
                    new Entry(
                            Path.of(one.source()),
                            new Mount(staging().resolve("" + added.size()), target, true),
                            one.writable(),
                            ofJob));
            arguments.addAll(List.of(become, one.source(), one.writable() ? "rw" : "ro"));
        }
    }

    private Path staging() {
        return directory.container().resolve("mounts");
    }

    /// {@return the words that stage the sources}
    List<String> setup() throws IOException {
        return added.isEmpty()
                ? List.of()
                : Stream.of(
                                List.of(
                                        "/bin/sh",
                                        "-c",
                                        RootlessContainer.script("stage.sh"),
                                        "stoker-mounts",
                                        staging().toString()),
                                arguments,
                                List.of("--"))
                        .flatMap(List::stream)
                        .toList();
    }

    /// {@return all mounts, outer ones first} On one target, the job's wins over the worker's, and
    /// that over the node's.
    List<Mount> among(List<Mount> ofWorker) throws IOException, Program.NotRunnable {
        if (added.isEmpty()) {
            return ofWorker;
        }
        SortedMap<Path, Entry> byTarget = new TreeMap<>();
        added.forEach(one -> byTarget.put(one.target(), one));
        for (Mount one : ofWorker) {
            Entry own =
                    new Entry(
                            one.source(),
                            new Mount(one.source(), inImage(one.target()), one.writable()),
                            one.writable(),
                            false);
            Entry other = byTarget.get(own.target());
            if (other == null || !other.ofJob()) {
                byTarget.put(own.target(), own);
            } else if (one.writable() && own.keepsName() && !other.keepsName()) {
                throw overlap(
                        other.target(), one.target()); // It would hide checkpoints or outputs.
            }
        }
        List<Entry> all = new ArrayList<>();
        for (Entry one : byTarget.values()) {
            Optional<Entry> outer =
                    all.reversed().stream()
                            .filter(other -> one.target().startsWith(other.target()))
                            .findFirst();
            if (chosen.isEmpty()
                    || outer.isEmpty()
                    || mountsInside(one, outer.get(), chosen.get())) {
                all.add(one);
            }
        }
        return all.stream().map(Entry::mount).toList();
    }

    /// {@return false where `outer` shows the same files already}
    private boolean mountsInside(Entry inner, Entry outer, ChosenFolders folders)
            throws IOException, Program.NotRunnable {
        if (!inner.ofJob() && !outer.ofJob()) {
            return true;
        }
        if (!outer.ofJob()
                && outer.target().equals(TMP)
                && outer.source().equals(directory.temporary())) {
            reserveInTmp(inner, folders.user());
            return true;
        }
        if (inner.keepsName() && outer.keepsName()) {
            if (folders.cannotBeReplaced(inner.source())) {
                return true;
            }
            if (inner.writable() == outer.writable() && folders.hasNoLinks(inner.source())) {
                return false;
            }
        }
        throw overlap(inner.target(), outer.target());
    }

    /// In a sticky folder of root's, the user cannot put a link in place of the target.
    private void reserveInTmp(Entry entry, JobUser user) throws IOException, Program.NotRunnable {
        Path top = directory.temporary().resolve(entry.target().getName(1));
        if (!madeInTmp.add(top)) {
            return;
        }
        Files.setAttribute(directory.temporary(), "unix:uid", 0);
        Files.setAttribute(directory.temporary(), "unix:mode", 01770);
        try {
            if (entry.target().getNameCount() > 2
                    || user.files().access(() -> Files.isDirectory(entry.source()))) {
                Files.createDirectory(
                        top,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("r-x------")));
                Files.setAttribute(top, "unix:mode", 0755);
            } else {
                Files.createFile(top);
            }
        } catch (FileSystemException taken) {
            throw overlap(entry.target(), TMP);
        }
    }

    /// {@return a path inside, after the image's links}
    private Path inImage(Path path) throws IOException, Program.NotRunnable {
        Deque<Path> left = new ArrayDeque<>();
        path.forEach(left::add);
        Path reached = Path.of("/");
        for (int links = 0; !left.isEmpty(); ) {
            Path next = reached.resolve(left.removeFirst()).normalize();
            Path file = Path.of(image.root() + next.toString());
            if (next.getNameCount() == 0 || !Files.isSymbolicLink(file)) {
                reached = next;
            } else if (++links > MAX_LINKS) {
                throw Program.NotRunnable.onAnyNode(
                        126,
                        "mounts: '%s' is a loop of links in the image; choose another target"
                                .formatted(path));
            } else {
                Path link = Files.readSymbolicLink(file);
                for (int i = link.getNameCount() - 1; i >= 0; i--) {
                    left.addFirst(link.getName(i));
                }
                reached = link.isAbsolute() ? Path.of("/") : reached;
            }
        }
        return reached;
    }

    private static Program.NotRunnable overlap(Path one, Path other) {
        return Program.NotRunnable.onAnyNode(
                126,
                "mounts: '%s' and '%s' overlap in the container; choose a target of its own, such as /mnt/data"
                        .formatted(one, other));
    }
}
