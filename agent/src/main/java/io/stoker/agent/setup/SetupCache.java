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
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.ScriptImage;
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
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The results of jobs' `setup` on this node, one entry for each [SetupKey], and one for each
/// user's [DownloadCaches]. `setup.sh` fills an entry with the job's rights, and needs no agent
/// meanwhile. An entry's time of change is its last use. Safe for any thread.
public final class SetupCache {
    /// Names the folder that `setup` fills, inside its entry.
    public static final String DIRECTORY = "STOKER_SETUP_DIR";

    private static final String SCRIPT = "stoker-setup";
    private static final String LINK = "setup";
    private static final String DOWNLOADS = "downloads";
    private static final String USER = "user";

    /// Ends the entry of a `setup` that runs in each worker. It stays empty.
    private static final String UNSHARED = "-unshared";

    /// A worker that is about to start.
    ///
    /// @param work where it starts
    /// @param image its root file system; empty for none
    /// @param ofNode the names of the variables that all workers of this node get
    /// @param ofRank those that tell its ranks apart, if it starts several
    /// @param progress hears of each file of `setupKey`
    public record Start(
            JobSpec job,
            WorkerDirectory worker,
            Path work,
            String image,
            Set<String> ofNode,
            Set<String> ofRank,
            Runnable progress) {}

    private final Directories directories;
    private final Path top;

    public SetupCache(Directories directories) {
        this.directories = directories;
        this.top = directories.workers().resolveSibling("setup");
    }

    /// Links a worker to the entry of its job's `setup`, if it has one, and names that in its
    /// variables.
    ///
    /// @return the entry, which its user must be able to write to
    public Optional<Path> open(Start start, Map<String, String> variables)
            throws IOException, UnusableKey {
        JobSpec job = start.job();
        if (SetupCommand.of(job).isEmpty()) {
            return Optional.empty();
        }
        String owner = owner(job, start.worker());
        Set<String> hidden = new TreeSet<>(start.ofRank());
        Path entry = top.resolve(owner + UNSHARED);
        // `setup.sh` knows this place.
        String folder = variables.get("STOKER_TMPDIR") + "/.setup/files";
        if (job.setupKey().isPresent()) {
            var files =
                    new SetupFiles(
                            start.worker().files(),
                            start.work(),
                            start.image(),
                            BindMount.of(job.environment()),
                            start.progress());
            Map<String, String> env = SetupKey.env(job, variables);
            entry =
                    undamaged(
                            SetupKey.of(
                                    job,
                                    owner,
                                    start.image(),
                                    env,
                                    files.hashes(job.setupKey().get())));
            folder = entry.resolve("files").toString();
            variables.forEach((name, value) -> {
                if (!env.containsKey(name)
                        && !start.ofNode().contains(name)
                        && !DownloadCaches.isOwn(name, value)) {
                    hidden.add(name);
                }
            });
        }
        installScripts();
        link(start.worker().path().resolve(LINK), entry, job.user());
        supersedeOthers(entry);
        if (!start.image().isEmpty() || JobFeature.SCRIPT_CONTAINER.usedBy(job)) {
            variables.put("STOKER_SETUP_CONTAINED", "1");
        }
        // `setup.sh` finds these names itself, also those that a step adds.
        hidden.removeIf(name -> !name.matches("(?!STOKER_|SLURM_)[A-Za-z_]\\w*"));
        variables.put("STOKER_SETUP_HIDDEN", String.join(" ", hidden));
        variables.put(DIRECTORY, folder);
        return Optional.of(entry);
    }

    /// Gives a worker its user's download caches, unless its home directory outlasts it or its job
    /// names a place.
    ///
    /// @return their entry, which its user must be able to write to
    public Optional<Path> openDownloads(
            JobSpec job, WorkerDirectory worker, Map<String, String> variables) throws IOException {
        DownloadCaches.removeInherited(variables);
        String home = variables.getOrDefault("HOME", "");
        boolean lasting =
                ScriptImage.of(job).isEmpty()
                        && home.startsWith("/")
                        && !home.startsWith(directories.workers() + "/")
                        && worker.files().test(Path.of(home), Files::isDirectory);
        if (lasting || variables.containsKey("XDG_CACHE_HOME")) {
            return Optional.empty();
        }
        Path entry = top.resolve(DownloadCaches.ENTRY + owner(job, worker));
        link(worker.path().resolve(DOWNLOADS), entry, job.user());
        DownloadCaches.name(entry, variables);
        return Optional.of(entry);
    }

    private static String owner(JobSpec job, WorkerDirectory worker) throws IOException {
        return SetupKey.hash(
                Map.of(job.user(), worker.files().account().map(one -> "" + one.uid()).orElse("")));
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

    private synchronized void installScripts() throws IOException {
        try (InputStream script =
                Objects.requireNonNull(SetupCache.class.getResourceAsStream("setup.sh"))) {
            Notifier.install(
                    directories.tools(),
                    SCRIPT,
                    new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        Notifier.install(directories.tools(), "stoker-shell", JobShell.SCRIPT);
    }

    private synchronized void link(Path link, Path entry, String user) throws IOException {
        if (Files.notExists(entry)) {
            Files.createSymbolicLink(
                    directories.create(entry).resolve(USER),
                    Path.of(user.replaceAll("[^!-~]", "?")));
        }
        Files.setLastModifiedTime(entry, FileTime.fromMillis(System.currentTimeMillis()));
        Files.setPosixFilePermissions(top, PosixFilePermissions.fromString("rwx--x--x"));
        Files.createSymbolicLink(link, entry);
    }

    /// A `setup` that installs outside its entry replaces what it installed for other inputs.
    private synchronized void supersedeOthers(Path entry) throws IOException {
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
        return linked(worker, LINK);
    }

    /// {@return that entry and the one of its download caches, which its containers need}
    public static List<Path> entries(WorkerDirectory worker) {
        return Stream.of(LINK, DOWNLOADS).flatMap(name -> linked(worker, name).stream()).toList();
    }

    private static Optional<Path> linked(WorkerDirectory worker, String name) {
        try {
            return Optional.of(Files.readSymbolicLink(worker.path().resolve(name)));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /// {@return whether the result of a worker's `setup` may depend on its rank or gang}
    public static boolean isUnshared(WorkerDirectory worker) {
        return entry(worker).filter(one -> one.toString().endsWith(UNSHARED)).isPresent();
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
        DiskSpace disk = DiskSpace.of(top);
        round(space, now, runs)
                .enforce("nodeOutputLimit", space.mostBytes(disk.totalBytes()), disk);
    }

    /// {@return the entries that are neither too old nor damaged, after deleting the others}
    public Cleanup round(OutputSpace space, long now, Predicate<String> runs) throws IOException {
        var cleanup = new Cleanup(directories.workers().resolveSibling(""), Subject.SETUP);
        if (!Files.isDirectory(top)) {
            return cleanup;
        }
        List<Path> used = inUse(runs);
        used.forEach(one -> one.toFile().setLastModified(now));
        for (Path entry : list(top)) {
            var target = Cleanup.Target.ofCache(entry, (from, to) -> moveIfUnused(from, to, runs));
            long usedAt = entry.toFile().lastModified();
            if (Cleanup.expired(usedAt, space.unusedMillis(), now)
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
        return cleanup;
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
                    .flatMap(one -> entries(new WorkerDirectory(one)).stream())
                    .toList();
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }
}
