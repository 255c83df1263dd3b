package io.stoker.agent.workdir;

import io.stoker.agent.os.BlockingCall;
import io.stoker.agent.os.FileSync;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Forces the results of a worker to their disks before its success is reported: its log, what it
/// wrote into its own directory, and the paths that were noted at its start. A worker that leaves
/// nothing costs no sync.
public record ResultSync(WorkerDirectory directory) {

    /// A large machine can hold minutes of unwritten data.
    public static final long TIMEOUT_MILLIS = 600_000;

    /// What is left of the timeout once the worker is told to stop.
    private static final long STOPPED_MILLIS = 20_000;

    private static final long POLL_MILLIS = 1_000;

    /// More files take one `syncfs`, which also waits for what other jobs have written.
    private static final int MAX_FILES = 128;

    /// `EX_IOERR` of `sysexits.h`.
    private static final int EXIT_CODE = 74;

    private static final String RESULT = "result ";
    private static final String CHOSEN = "chosen ";
    private static final String NOTE = "note ";
    private static final FileTime ALWAYS = FileTime.fromMillis(0);

    /// Notes the files and folders outside its directory, for this agent or a later one.
    ///
    /// @param chosen results at paths that the job named, where an error is not the node's fault
    /// @param notes files of the agent that matter only if there are results
    public void note(List<Path> chosen, List<Path> results, List<Path> notes) throws IOException {
        Files.writeString(
                noted(),
                Stream.of(
                                chosen.stream().map(path -> CHOSEN + path.toAbsolutePath()),
                                results.stream().map(path -> RESULT + path.toAbsolutePath()),
                                notes.stream().map(path -> NOTE + path.toAbsolutePath()))
                        .flatMap(names -> names)
                        .collect(Collectors.joining("\0")));
    }

    /// {@return the worker's folders for outputs and checkpoints, unless its job has chosen them}
    public List<Path> folders() {
        try {
            return noted(RESULT);
        } catch (IOException | InvalidPathException spoilt) {
            return List.of();
        }
    }

    /// {@return success, or a failure that names the file}
    ///
    /// @param slow hears the path that is being synced, if that takes long
    public WorkerExit await(Consumer<Path> slow) {
        var current = new AtomicReference<>(directory.path());
        var call = new BlockingCall<>(() -> sync(current::set));
        Optional<WorkerExit> exit = call.await(POLL_MILLIS);
        if (exit.isEmpty()) {
            slow.accept(current.get());
        }
        for (long left = TIMEOUT_MILLIS; exit.isEmpty() && left > 0; left -= POLL_MILLIS) {
            left = directory.stopped().isPresent() ? Math.min(left, STOPPED_MILLIS) : left;
            exit = call.await(POLL_MILLIS);
        }
        return exit.orElseGet(() -> failure(current.get() + " does not answer"));
    }

    /// {@return the end of a worker with exit code 0 whose results may be incomplete}
    public static WorkerExit failure(String why) {
        return new WorkerExit(
                EXIT_CODE,
                Cause.NODE,
                "it ended with exit code 0, but its results may not be on disk: " + why);
    }

    private WorkerExit sync(Consumer<Path> current) {
        // The kernel reports a failed write once, so the next agent's sync would succeed.
        Path failedBefore = directory.path().resolve("sync-failed");
        if (Files.exists(failedBefore)) {
            return failure("an earlier sync failed");
        }
        var isChosen = new AtomicBoolean();
        try {
            List<Path> chosen = noted(CHOSEN);
            List<Path> roots = Stream.concat(chosen.stream(), noted(RESULT).stream()).toList();
            // The files of an upload are older than the note, and are no results.
            FileTime startedAt = FileTime.fromMillis(noted().toFile().lastModified());
            boolean any =
                    directory
                            .files()
                            .access(() -> {
                                boolean found = syncTree(directory.work(), startedAt);
                                for (Path root : roots) {
                                    current.accept(root);
                                    isChosen.set(
                                            chosen.contains(root) || Files.isSymbolicLink(root));
                                    found |= syncTree(root, ALWAYS);
                                }
                                return found;
                            });
            current.accept(directory.log());
            isChosen.set(false);
            if (any || directory.log().toFile().length() > 0) {
                syncOwnFiles();
            }
            return WorkerExit.SUCCESS;
        } catch (IOException failed) {
            boolean _ = failedBefore.toFile().mkdir();
            WorkerExit exit = failure(String.valueOf(failed.getMessage()));
            return isChosen.get()
                    ? new WorkerExit(EXIT_CODE, Cause.USER_ERROR, exit.message())
                    : exit;
        }
    }

    /// The log, and the notes without which the results could not be read or would not be kept.
    private void syncOwnFiles() throws IOException {
        Path path = directory.path();
        List<Path> own = new ArrayList<>(List.of(directory.log(), path.resolve("account")));
        if (directory.spec().filter(spec -> spec.keepMillis() > 0).isPresent()) {
            own.add(path.resolve("spec"));
        }
        own.addAll(noted(NOTE));
        own.addAll(List.of(path, path.resolveSibling("")));
        if (!FileSync.files(own).isEmpty()) {
            FileSync.fileSystem(path);
        }
    }

    /// {@return whether there was anything to sync}
    private static boolean syncTree(Path root, FileTime since) throws IOException {
        Path real;
        try {
            real = root.toRealPath();
        } catch (AccessDeniedException | NoSuchFileException notItsResult) {
            return false;
        }
        var changes = new Changes(real, since);
        Files.walkFileTree(real, changes);
        if (changes.incomplete || !FileSync.files(changes.paths).isEmpty()) {
            FileSync.fileSystem(real);
            return true;
        }
        if (changes.paths.isEmpty()) {
            return false;
        }
        // These hold the names of the root and of an array's folder. One that is closed to the
        // user was not made for this job.
        FileSync.files(
                Stream.iterate(real.getParent(), Objects::nonNull, Path::getParent)
                        .limit(since.equals(ALWAYS) ? 2 : 0)
                        .toList());
        return true;
    }

    /// Collects the files with content, and the folders that hold a changed entry.
    private static final class Changes extends SimpleFileVisitor<Path> {
        private final Set<Path> paths = new LinkedHashSet<>();
        private final Path root;
        private final FileTime since;
        private boolean incomplete;

        Changes(Path root, FileTime since) {
            this.root = root;
            this.since = since;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return visitFile(folder, attributes);
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            try {
                if (since.equals(ALWAYS) || changedAt(file).compareTo(since) >= 0) {
                    if (attributes.isRegularFile() && attributes.size() > 0) {
                        paths.add(file);
                    }
                    if (!file.equals(root)) {
                        paths.add(file.resolveSibling(""));
                    }
                }
            } catch (IOException failed) {
                return visitFileFailed(file, failed);
            }
            incomplete |= paths.size() > MAX_FILES;
            return incomplete ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failed) {
            incomplete |= !(failed instanceof NoSuchFileException);
            return FileVisitResult.CONTINUE;
        }

        /// Unlike the time of modification, `cp -p` and `tar` cannot set this one back.
        private static FileTime changedAt(Path file) throws IOException {
            return (FileTime) Files.getAttribute(file, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
        }
    }

    private List<Path> noted(String kind) throws IOException {
        if (Files.notExists(noted())) {
            return List.of(); // An earlier release started it.
        }
        return Stream.of(
                        SmallFile.regularText(noted(), WorkerDirectory.MOST_FILE_BYTES).split("\0"))
                .filter(name -> name.startsWith(kind))
                .map(name -> Path.of(name.substring(kind.length())))
                .toList();
    }

    private Path noted() {
        return directory.path().resolve("results");
    }
}
