package io.stoker.agent.result;

import io.stoker.agent.account.Account;
import io.stoker.agent.files.WrittenFiles;
import io.stoker.agent.os.Inode;
import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.DiskNote;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.SmallFile;
import io.stoker.protocol.files.FileRights;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.result.ResultPaths;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Keeps what a worker wrote into its own directory as a part of its job's result. The files get a
/// second name at its end, so they stay when the worker's directory goes with its log.
public record BesideCode(WorkerDirectory worker) {

    private static final String NOTE = "result";
    private static final String RESTORED = "restored";

    /// What the start has noted, for this agent or a later one.
    ///
    /// @param rank negative where the worker's own files are no result
    private record Note(PartFolder part, int rank) {}

    /// @param keeps false for a replica, whose own directory holds downloads
    public void note(PartFolder part, int rank, boolean keeps) throws IOException {
        Files.writeString(
                worker.path().resolve(NOTE),
                String.join(
                        "\0",
                        part.outputs().toString(),
                        part.beside().toString(),
                        Integer.toString(keeps ? rank : -1)));
    }

    private Optional<Note> note() {
        try {
            String[] words =
                    SmallFile.regularText(
                                    worker.path().resolve(NOTE), WorkerDirectory.MOST_FILE_BYTES)
                            .split("\0", -1);
            Path beside = Path.of(words[1]);
            return Optional.of(
                    new Note(
                            new PartFolder(Path.of(words[0]), beside, beside),
                            Integer.parseInt(words[2])));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException none) {
            return Optional.empty();
        }
    }

    /// Changes no mode, because the worker may still run.
    static List<ResultEntry.Builder> written(WorkerDirectory worker, int rank) throws IOException {
        return written(worker, rank, _ -> {});
    }

    private static List<ResultEntry.Builder> written(
            WorkerDirectory worker, int rank, Consumer<OwnerAccess.Found> opener)
            throws IOException {
        if (!Files.isDirectory(worker.work())) {
            return List.of();
        }
        var written = new WrittenFiles(worker, FileRights.OWN);
        return worker.files()
                .access(() -> new FolderScan().addWritten(worker.work(), rank + 1, written, opener))
                .entries();
    }

    static List<Integer> ranks(PartFolder part) {
        return Stream.of(Objects.requireNonNullElse(part.beside().toFile().list(), new String[0]))
                .filter(name -> name.matches("\\d{1,9}"))
                .map(Integer::valueOf)
                .sorted()
                .toList();
    }

    /// {@return whether the worker's end adds its files to the result}
    boolean isCollected() {
        // A result stays while its job may run again, so what has filled the disk must not join it.
        return note().filter(one -> one.rank() >= 0).isPresent()
                && DiskNote.of(worker).why().isEmpty();
    }

    /// Gives a worker that resumes what its rank had written, over the files of its upload.
    public void restore() throws IOException {
        if (note().orElse(null) instanceof Note(PartFolder part, int rank)
                && ranks(part).contains(rank)) {
            Path kept = part.beside(rank);
            link(new FolderScan().add(kept, worker.files(), 0).entries(), kept, worker.work());
            Files.writeString(worker.path().resolve(RESTORED), "");
        }
    }

    /// Adds the files of an ended worker to the result. It can be repeated.
    public void collect() throws IOException {
        if (!isCollected() || !(note().orElse(null) instanceof Note(PartFolder part, int rank))) {
            return;
        }
        var access = new OwnerAccess();
        try {
            collect(written(worker, rank, access::grant), part, rank);
        } finally {
            access.close(worker.files());
        }
    }

    private void collect(List<ResultEntry.Builder> entries, PartFolder part, int rank)
            throws IOException {
        boolean restored = Files.exists(worker.path().resolve(RESTORED));
        if (entries.isEmpty() && !restored) {
            return;
        }
        PartFolder.passable(part.beside().resolveSibling(""));
        Path kept = PartFolder.passable(part.beside()).resolve(Integer.toString(rank));
        if (!Files.isDirectory(kept)) {
            Files.createDirectory(kept, FileModes.attributes(kept, 0700));
            if (worker.files().account().orElse(null) instanceof Account account) {
                Files.setAttribute(kept, "unix:gid", account.gid());
                Files.setAttribute(kept, "unix:uid", account.uid());
            }
        }
        if (restored) {
            removeDeleted(kept);
        }
        link(entries, worker.work(), kept);
    }

    private void removeDeleted(Path kept) throws IOException {
        for (ResultEntry.Builder entry :
                new FolderScan().add(kept, worker.files(), 0).entries().reversed()) {
            Path path = ResultPaths.toPath(entry.getPath());
            worker.files()
                    .access(() -> {
                        if (kindOf(worker.work().resolve(path)).isEmpty()) {
                            Files.delete(kept.resolve(path));
                        }
                        return null;
                    });
        }
    }

    /// {@return whether it is a folder; nothing if it is missing}
    private static Optional<Boolean> kindOf(Path path) {
        return Inode.of(path).map(Inode::directory);
    }

    private void link(List<ResultEntry.Builder> entries, Path from, Path to) throws IOException {
        worker.files()
                .access(() -> {
                    for (ResultEntry.Builder entry : entries) {
                        Path path = ResultPaths.toPath(entry.getPath());
                        link(entry, from.resolve(path), to.resolve(path));
                    }
                    return null;
                });
    }

    private static void link(ResultEntry.Builder entry, Path original, Path place)
            throws IOException {
        boolean isFolder = kindOf(place).orElse(false);
        if (entry.getKind() == ResultEntry.Kind.FOLDER && isFolder) {
            return;
        }
        if (isFolder) {
            Trees.delete(place);
        }
        Files.deleteIfExists(place);
        switch (entry.getKind()) {
            case FOLDER ->
                    Files.createDirectory(
                            place, FileModes.attributes(place, entry.getMode() | 0700));
            case LINK -> Files.createSymbolicLink(place, ResultPaths.toPath(entry.getTarget()));
            case FILE, REMOVED, UNRECOGNIZED -> {
                try {
                    Files.createLink(place, original);
                } catch (FileSystemException otherDisk) {
                    try (var access = new OwnerAccess()) {
                        access.grant(OwnerAccess.find(original));
                        Files.copy(
                                original,
                                place,
                                StandardCopyOption.COPY_ATTRIBUTES,
                                LinkOption.NOFOLLOW_LINKS);
                    }
                    FileModes.set(place, entry.getMode());
                }
            }
        }
    }

    /// {@return whether the job's result has files on this node} It touches `nodeOutputs`, which
    /// may hang.
    public boolean hasResult() {
        return note().map(
                        one -> hasEntries(one.part().outputs()) || hasEntries(one.part().beside()))
                // An agent of release 0.5.0 has started it, and noted no folder.
                .orElseGet(() -> worker.shim().isPresent());
    }

    /// {@return whether the folders of the job's result are on the agent's own disk}
    public boolean isLocal() {
        Path data = worker.path().resolveSibling("").resolveSibling("outputs");
        return note().filter(one -> !one.part().outputs().startsWith(data)).isEmpty();
    }

    /// {@return whether a running worker has written anything that [#collect] would keep}
    boolean hasWritten() throws IOException {
        return isCollected() && !written(worker, 0).isEmpty();
    }

    static boolean hasEntries(Path folder) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            return entries.iterator().hasNext();
        } catch (NoSuchFileException none) {
            return false;
        } catch (IOException | DirectoryIteratorException unreadable) {
            return true;
        }
    }
}
