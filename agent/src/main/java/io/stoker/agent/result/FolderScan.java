package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.files.WrittenFiles;
import io.stoker.agent.os.Inode;
import io.stoker.protocol.files.ArchiveWriter;
import io.stoker.protocol.files.OpenFolder;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.result.ResultPaths;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Lists a job's folders with its user's rights. No link is followed, also when it replaces a
/// folder meanwhile: each name is opened relative to its open parent. For one thread.
final class FolderScan {
    private static final int MAX_DEPTH = 90;
    private static final int MAX_SKIPPED = 20;

    /// The size below which a file has no holes that matter.
    private static final int SMALL_BYTES = 64 << 10;

    private final List<ResultEntry.Builder> entries = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final Map<Object, Integer> firstNames = new HashMap<>();

    /// Adds all that lies below a folder, unless that is missing.
    FolderScan add(Path root, UserFiles files, int beside) throws IOException {
        return files.access(() -> {
            try (var access = new OwnerAccess()) {
                return add(new Walk(root, beside, Optional.empty(), access::grant));
            }
        });
    }

    /// Adds the files that a worker has written, without folders that have none. The caller has the
    /// user's rights.
    ///
    /// @param opener gets each folder before it is read; one that stays closed is left out
    FolderScan addWritten(
            Path work, int beside, WrittenFiles written, Consumer<OwnerAccess.Found> opener)
            throws IOException {
        return add(new Walk(work, beside, Optional.of(written), opener));
    }

    private FolderScan add(Walk walk) throws IOException {
        try {
            walk.opener.accept(OwnerAccess.find(walk.root));
            try (OpenFolder folder = FolderReader.open(walk.root)) {
                walk.children(folder, "", 0);
            }
        } catch (NoSuchFileException missing) {
            // A job may delete its own folder.
        }
        return this;
    }

    /// Adds a file or folder under its own name.
    FolderScan addItself(Path path, UserFiles files) throws IOException {
        Path name = path.getFileName();
        return files.access(() -> {
            try (OpenFolder parent = FolderReader.open(path.resolveSibling(""));
                    var access = new OwnerAccess()) {
                new Walk(path, 0, Optional.empty(), access::grant)
                        .child(parent, name, ResultPaths.of(name), 0);
            }
            return this;
        });
    }

    List<ResultEntry.Builder> entries() {
        return entries;
    }

    List<String> skipped() {
        return skipped;
    }

    private final class Walk {
        private final Path root;
        private final int beside;
        private final Optional<WrittenFiles> written;
        private final Consumer<OwnerAccess.Found> opener;

        Walk(
                Path root,
                int beside,
                Optional<WrittenFiles> written,
                Consumer<OwnerAccess.Found> opener) {
            this.root = root;
            this.beside = beside;
            this.written = written;
            this.opener = opener;
        }

        void children(OpenFolder folder, String path, int depth) throws IOException {
            if (depth > MAX_DEPTH) {
                throw new IOException(
                        "'%.200s': expected at most %d nested folders"
                                .formatted(ResultPaths.text(path), MAX_DEPTH));
            }
            var names = new TreeSet<Path>();
            for (Path one : folder.entries()) {
                names.add(one.getFileName());
                if (entries.size() + names.size() > ArchiveWriter.MAX_ENTRIES
                        && written.isEmpty()) {
                    throw new IOException(
                            "expected at most %d files and folders in a result, found more; pack them into an archive"
                                    .formatted(ArchiveWriter.MAX_ENTRIES));
                }
            }
            for (Path name : names) {
                try {
                    child(folder, name, ResultPaths.join(path, ResultPaths.of(name)), depth);
                } catch (NoSuchFileException deletedMeanwhile) {
                    // A running job changes its folder.
                } catch (AccessDeniedException closed) {
                    if (written.isEmpty()) {
                        throw closed;
                    }
                }
            }
        }

        private void child(OpenFolder folder, Path name, String path, int depth)
                throws IOException {
            OwnerAccess.Found child = OwnerAccess.find(folder, name);
            PosixFileAttributes found = child.attributes();
            Path file = child.path();
            if (written.isPresent() && !written.get().mayHold(file, found.isDirectory())) {
                return;
            }
            ResultEntry.Builder entry =
                    ResultEntry.newBuilder()
                            .setPath(path)
                            .setBeside(beside)
                            .setMode(child.mode())
                            .setModifiedNanos(found.lastModifiedTime().to(TimeUnit.NANOSECONDS));
            if (found.isDirectory()) {
                opener.accept(child);
                try (OpenFolder inner = folder.folder(name)) {
                    entries.add(entry);
                    children(inner, path, depth + 1);
                }
                if (written.isPresent() && entries.getLast() == entry) {
                    entries.removeLast();
                }
            } else if (found.isSymbolicLink()) {
                entries.add(entry.setKind(ResultEntry.Kind.LINK).setTarget(target(file)));
            } else if (found.isRegularFile()) {
                addFile(entry, found, file);
            } else if (skipped.size() < MAX_SKIPPED) {
                skipped.add(ResultPaths.text(path));
            }
        }

        /// A link into its own folder must still lead there in a copy.
        private String target(Path link) throws IOException {
            Path target = Files.readSymbolicLink(link);
            if (!target.startsWith(root)) {
                return ResultPaths.of(target);
            }
            String inside = ResultPaths.of(link.resolveSibling("").relativize(target));
            return inside.isEmpty() ? "." : inside;
        }

        private void addFile(ResultEntry.Builder entry, PosixFileAttributes found, Path file) {
            long size = found.size();
            entry.setKind(ResultEntry.Kind.FILE)
                    .setSize(size)
                    .setSparse(
                            size > SMALL_BYTES
                                    && Inode.of(file)
                                            .filter(one -> one.bytes() < size)
                                            .isPresent());
            if (firstNames.putIfAbsent(found.fileKey(), entries.size()) instanceof Integer first) {
                entries.get(first).setInode(first + 1);
                entry.setInode(first + 1);
            }
            entries.add(entry);
        }
    }
}
