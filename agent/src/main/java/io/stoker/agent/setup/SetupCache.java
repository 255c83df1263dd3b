package io.stoker.agent.setup;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.launch.JobShell;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.Notifier;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction.Kind;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.SetupCommand;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The results of jobs' `setup` on this node, one entry for each [SetupKey]. `setup.sh` fills an
/// entry with the job's rights, and needs no agent meanwhile. An entry's time of change is its last
/// use. Safe for any thread.
public final class SetupCache {
    /// Names the folder that `setup` fills, inside its entry.
    public static final String DIRECTORY = "STOKER_SETUP_DIR";

    private static final String SCRIPT = "stoker-setup";
    private static final String LINK = "setup";
    private static final String USER = "user";

    private final Directories directories;
    private final Path top;

    public SetupCache(Directories directories) {
        this.directories = directories;
        this.top = directories.workers().resolveSibling("setup");
    }

    /// Links a worker to the entry of its job's `setup`, if it has one, and names that in its
    /// variables.
    ///
    /// @param image its root file system; empty for none
    /// @param ofRank the variables that tell its ranks apart, if it starts several
    /// @return the entry, which its user must be able to write to
    public Optional<Path> open(
            JobSpec job,
            WorkerDirectory worker,
            Path work,
            String image,
            Map<String, String> variables,
            Set<String> ofRank)
            throws IOException {
        Optional<String> command = SetupCommand.of(job);
        if (command.isEmpty()) {
            return Optional.empty();
        }
        var key = new SetupKey(job, worker.files(), work, variables);
        Path entry = undamaged(key.compute(command.get(), image, ofRank));
        link(worker, entry, job.user());
        if (!image.isEmpty() || JobFeature.SCRIPT_CONTAINER.usedBy(job)) {
            variables.put("STOKER_SETUP_CONTAINED", "1");
        }
        variables.put(DIRECTORY, entry.resolve("files").toString());
        Optional<String> unshared = key.unshared();
        if (unshared.isPresent()) {
            // `setup.sh` knows these two places.
            String own = key.namesAny(ofRank) ? "/.setup/rank/files" : "/.setup/files";
            variables.put(DIRECTORY, variables.get("STOKER_TMPDIR") + own);
            worker.explain("setup: not cached, because " + unshared.get());
        }
        return Optional.of(entry);
    }

    /// Workers may still run from a damaged entry, so it stays until it is pruned.
    private Path undamaged(String name) {
        Path entry = top.resolve(name);
        for (int next = 2; isDamaged(entry); next++) {
            entry = top.resolve(name + "." + next);
        }
        return entry;
    }

    private static boolean isDamaged(Path entry) {
        return Files.exists(entry.resolve("damaged"), LinkOption.NOFOLLOW_LINKS);
    }

    private synchronized void link(WorkerDirectory worker, Path entry, String user)
            throws IOException {
        try (InputStream script =
                Objects.requireNonNull(SetupCache.class.getResourceAsStream("setup.sh"))) {
            Notifier.install(
                    directories.tools(),
                    SCRIPT,
                    new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        Notifier.install(directories.tools(), "stoker-shell", JobShell.SCRIPT);
        if (Files.notExists(entry)) {
            Files.createSymbolicLink(
                    directories.create(entry).resolve(USER),
                    Path.of(user.replaceAll("[^!-~]", "?")));
        }
        Files.setLastModifiedTime(entry, FileTime.fromMillis(System.currentTimeMillis()));
        Files.setPosixFilePermissions(top, PosixFilePermissions.fromString("rwx--x--x"));
        Files.createSymbolicLink(worker.path().resolve(LINK), entry);
        supersedeOthers(entry);
    }

    /// A `setup` that installs outside its entry replaces what it installed for other inputs.
    private void supersedeOthers(Path entry) throws IOException {
        try (var others =
                Files.newDirectoryStream(
                        top, SetupKey.sameCommand(entry.getFileName().toString()))) {
            for (Path other : others) {
                File marker = other.resolve("superseded").toFile();
                long usedAt = other.toFile().lastModified();
                if (!other.equals(entry) && marker.createNewFile()) {
                    other.toFile().setLastModified(usedAt);
                }
            }
        }
    }

    /// {@return the entry that a worker uses}
    public static Optional<Path> entry(WorkerDirectory worker) {
        try {
            return Optional.of(Files.readSymbolicLink(worker.path().resolve(LINK)));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /// {@return whether the result of a worker's `setup` may depend on its rank or gang}
    public static boolean isUnshared(WorkerDirectory worker) {
        return entry(worker).filter(one -> one.toString().endsWith(SetupKey.UNSHARED)).isPresent();
    }

    /// {@return the command that runs `argv` once its worker's `setup`, if any, has succeeded}
    public static List<String> command(WorkerDirectory worker, List<String> argv) {
        return entry(worker)
                .map(entry -> entry.resolveSibling("").resolveSibling("bin").resolve(SCRIPT))
                .map(script -> Stream.concat(Stream.of(script.toString()), argv.stream()).toList())
                .orElse(argv);
    }

    public static boolean isUsed(WorkerDirectory worker) {
        return entry(worker).isPresent();
    }

    /// Puts the programs that a worker's `setup` installs on its `PATH`, after the agent's own.
    public static void addToPath(WorkerDirectory worker, Map<String, String> variables) {
        entry(worker)
                .ifPresent(_ ->
                        variables.computeIfPresent(
                                "PATH",
                                (_, path) -> {
                                    int end = path.indexOf(':') + 1;
                                    return path.substring(0, end)
                                            + variables.get(DIRECTORY)
                                            + "/bin:"
                                            + path.substring(end);
                                }));
    }

    /// {@return whether a worker has ended before its `setup` succeeded}
    public static boolean unfinished(WorkerDirectory worker) {
        return Files.exists(worker.temporary().resolve(".in-setup"), LinkOption.NOFOLLOW_LINKS);
    }

    /// Deletes entries that no worker uses: those that are too old or damaged, and others while all
    /// are too large.
    ///
    /// @param runs whether the worker with this directory name starts or runs, at the time of the
    ///   call
    public void prune(OutputSpace space, long now, Predicate<String> runs) throws IOException {
        if (!Files.isDirectory(top)) {
            return;
        }
        List<Path> used = inUse(runs);
        used.forEach(one -> one.toFile().setLastModified(now));
        var cleanup = new Cleanup(directories.workers().resolveSibling(""), Subject.SETUP);
        for (Path entry : list(top)) {
            var target = Cleanup.Target.ofCache(entry, (from, to) -> moveIfUnused(from, to, runs));
            long usedAt = entry.toFile().lastModified();
            if (Cleanup.expired(usedAt, space.keepMillis(), now)
                    || isDamaged(entry)
                    || entry.getFileName().toString().startsWith(Cleanup.REMOVED)) {
                target.deleter().delete("unused");
            } else {
                cleanup.add(
                        target,
                        user(entry),
                        used.contains(entry) ? Kind.PINNED : Kind.CACHE,
                        usedAt);
            }
        }
        DiskSpace disk = DiskSpace.of(top);
        cleanup.enforce("nodeOutputLimit", space.mostBytes(disk.totalBytes()), disk);
    }

    /// Without `jobUser` one account owns all entries, so each has a link that names its user.
    private static String user(Path entry) {
        try {
            return Files.readSymbolicLink(entry.resolve(USER)).toString();
        } catch (IOException ofEarlierRelease) {
            return Cleanup.owner(entry);
        }
    }

    private synchronized boolean moveIfUnused(Path entry, Path to, Predicate<String> runs)
            throws IOException {
        if (inUse(runs).contains(entry)) {
            return false;
        }
        Files.move(entry, to);
        return true;
    }

    private List<Path> inUse(Predicate<String> runs) throws IOException {
        try (Stream<Path> workers = Files.list(directories.workers())) {
            return workers.filter(one -> runs.test(one.getFileName().toString()))
                    .flatMap(one -> entry(new WorkerDirectory(one)).stream())
                    .toList();
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }
}
