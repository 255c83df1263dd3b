package io.stoker.agent.os;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The tmpfs that the workers of one attempt see as their `/dev/shm`. It lies outside the node's
/// `/dev/shm`, where logind deletes a user's files at logout. It is a file system of its own
/// because NCCL takes processes whose `/dev/shm` has the same `st_dev` to share memory. Where the
/// agent can mount no tmpfs, and for attempts of release 0.4.0, it is a folder in the node's
/// `/dev/shm`.
///
/// Each worker has a link in its `users`, and the last one to leave deletes it. So the count
/// survives an agent, and several agents of one machine can share it.
///
/// @param worker the worker's folder
public record ShmFolder(Path worker) {

    public static final Path NODE = Path.of("/dev/shm");

    private static final Path MOUNTS = Path.of("/run/stoker-shm");
    private static final String PREFIX = ".stoker-job-";
    private static final String ENDED = PREFIX + "ended-";
    private static final String KEPT = PREFIX + "kept-";
    private static final String USERS = "users";
    private static final String FILES = "files";
    private static final int MAX_TRIES = 500;
    private static final long PAUSE_NANOS = 10_000_000;

    /// A tmpfs that stays while no worker uses it.
    ///
    /// @param link its own entry in `users`. That leads nowhere, so [#leaveDeleted] finds it after
    ///   a crash.
    public record Kept(Path link) {

        public boolean isEmpty() {
            return top(link).resolve(FILES).toFile().list() instanceof String[] names
                    && names.length == 0;
        }

        public void release() {
            leave(link);
        }
    }

    /// Mounts one for this worker's agent.
    public Kept createKept() throws IOException {
        Path top = MOUNTS.resolve(KEPT + UUID.randomUUID());
        create(top);
        Path link = top.resolve(USERS).resolve("agent");
        return new Kept(Files.createSymbolicLink(link, worker.resolveSibling("none")));
    }

    /// Makes this worker a user of it.
    public void join(Kept kept) throws IOException {
        Path link = kept.link().resolveSibling(worker.getFileName());
        Files.createSymbolicLink(note(), link);
        Files.createSymbolicLink(link, worker);
    }

    public static boolean exists(String attempt) {
        return Files.exists(top(attempt, MOUNTS));
    }

    /// An attempt keeps the place that its first worker chose.
    private static Path top(String attempt, Path place) {
        return Stream.of(NODE, MOUNTS)
                .map(folder -> folder.resolve(PREFIX + attempt))
                .filter(Files::exists)
                .findFirst()
                .orElse(place.resolve(PREFIX + attempt));
    }

    /// Tries to mount one.
    public static boolean works() {
        Path top = MOUNTS.resolve(PREFIX + UUID.randomUUID());
        try {
            create(top);
            Files.delete(top.resolve(USERS));
            delete(top);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /// Makes this worker a user of the attempt's folder, which is created if it is the first.
    ///
    /// @param tmpfs the result of [#works]
    public void join(String attempt, boolean tmpfs) throws IOException {
        Path top = top(attempt, tmpfs ? MOUNTS : NODE);
        Path link = top.resolve(USERS).resolve(UUID.randomUUID().toString());
        Files.createSymbolicLink(note(), link);
        for (int tries = 1; ; tries++) {
            try {
                create(top);
                Files.createSymbolicLink(link, worker);
                if (top.startsWith(MOUNTS)) {
                    mount(top); // The first worker's agent may have another mount namespace.
                }
                return;
            } catch (NoSuchFileException beingCreatedOrDeleted) {
                if (tries == MAX_TRIES) {
                    throw beingCreatedOrDeleted;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static void create(Path top) throws IOException {
        boolean tmpfs = top.startsWith(MOUNTS);
        if (tmpfs && !Files.isDirectory(MOUNTS)) {
            Files.setAttribute(Files.createDirectories(MOUNTS), "unix:mode", 0711);
        }
        try {
            Files.createDirectory(top);
        } catch (FileAlreadyExistsException found) {
            requireOwn(top);
            return;
        }
        Files.setAttribute(top, "unix:mode", 0711);
        Path files = Files.createDirectory(top.resolve(FILES));
        try {
            if (tmpfs) {
                mount(top);
            } else {
                Files.setAttribute(files, "unix:mode", 01777);
            }
        } catch (IOException refused) {
            delete(top);
            throw refused;
        }
        Files.createDirectory(top.resolve(USERS));
    }

    private static synchronized void mount(Path top) throws IOException {
        Path files = top.resolve(FILES);
        if (Files.getAttribute(files, "unix:dev").equals(Files.getAttribute(top, "unix:dev"))) {
            Tmpfs.mount(files, NODE);
        }
    }

    /// Anybody can create names in `/dev/shm`.
    private static void requireOwn(Path top) throws IOException {
        var found = Files.readAttributes(top, "unix:uid,isDirectory", LinkOption.NOFOLLOW_LINKS);
        if (!found.equals(Map.of("uid", 0, "isDirectory", true))) {
            throw new IOException(top + ": expected a folder of root's; delete it");
        }
    }

    /// {@return the worker's `/dev/shm` as the agent finds it}
    public Path path() {
        return link().map(link -> hasPassedOn(link) ? link : top(link).resolve(FILES)).orElse(NODE);
    }

    /// The files of a [Kept] one that this worker has left are another worker's.
    private static boolean hasPassedOn(Path link) {
        return String.valueOf(top(link).getFileName()).startsWith(KEPT)
                && !Files.isSymbolicLink(link);
    }

    public boolean isPrivate() {
        return Files.isSymbolicLink(note());
    }

    /// {@return a path of the worker's as the agent finds it}
    Path outside(Path seen) {
        return seen.startsWith(NODE) ? path().resolve(NODE.relativize(seen)) : seen;
    }

    /// {@return the reverse of [#outside]}
    public Path inside(Path found) {
        Path own = path();
        return found.startsWith(own) ? NODE.resolve(own.relativize(found)) : found;
    }

    /// Call it once the worker has no process left.
    public void leave() {
        link().ifPresent(ShmFolder::leave);
    }

    private static void leave(Path link) {
        Path top = top(link);
        try {
            requireOwn(top);
            Files.deleteIfExists(link);
            if (top.resolve(USERS).toFile().delete()) {
                delete(top);
            }
        } catch (IOException gone) {
            // Another worker has deleted it.
        }
    }

    /// Freeing the memory can take long, and the attempt's next worker needs the name. So the files
    /// stay open, or get another name, until the name is free.
    private static void delete(Path top) throws IOException {
        Path files = top.resolve(FILES);
        try (var _ = Files.newDirectoryStream(files)) {
            Tmpfs.unmount(files);
            // This also removes the mount from the namespaces that have a copy of it.
            if (files.toFile().delete()) {
                Files.delete(top);
            } else {
                Trees.deleteIfPossible(
                        Files.move(top, top.resolveSibling(ENDED + UUID.randomUUID())));
            }
        }
    }

    /// Leaves for the workers of an agent whose folders were deleted while it was away.
    public static void leaveDeleted(Path workers) {
        for (Path folder : List.of(MOUNTS, NODE)) {
            try (DirectoryStream<Path> tops = Files.newDirectoryStream(folder, PREFIX + "*")) {
                tops.forEach(top -> leaveDeleted(top, workers));
            } catch (IOException missing) {
                // Then nothing was left there.
            }
        }
    }

    private static void leaveDeleted(Path top, Path workers) {
        try {
            requireOwn(top);
            if (String.valueOf(top.getFileName()).startsWith(ENDED)) {
                Trees.deleteIfPossible(top); // An agent stopped while it deleted this.
                return;
            }
            try (DirectoryStream<Path> links = Files.newDirectoryStream(top.resolve(USERS))) {
                for (Path link : links) {
                    if (Files.readSymbolicLink(link).startsWith(workers) && Files.notExists(link)) {
                        leave(link);
                    }
                }
            }
        } catch (IOException foreignOrGone) {
            // Only what is provably a worker's is deleted.
        }
    }

    private Path note() {
        return worker.resolve("shm-link");
    }

    private Optional<Path> link() {
        try {
            return Optional.of(Files.readSymbolicLink(note()));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private static Path top(Path link) {
        return link.resolve("../..").normalize();
    }
}
