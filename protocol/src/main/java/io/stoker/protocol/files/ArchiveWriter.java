package io.stoker.protocol.files;

import io.stoker.model.edge.NodePaths;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/// Writes a file or folder as a stream of entries, `kind:1 | path | mode:2`, each folder before
/// what is in it. A file adds `size:8 | bytes`, a link its target. The first entry has the empty
/// path.
///
/// Entries are sorted and have no times, so that equal folders give equal bytes. No link is
/// followed, also when it replaces a folder meanwhile: each name is opened relative to its open
/// parent.
public final class ArchiveWriter {
    public static final int MAX_ENTRIES = 500_000;
    static final int MAX_DEPTH = 100;
    public static final int END = 0;
    public static final int FOLDER = 1;
    public static final int FILE = 2;
    public static final int LINK = 3;

    /// Before an entry of a result: `time:8 | sparse:1`, with its time of change in nanoseconds.
    public static final int DETAILS = 4;

    /// A further name of a result's file; it adds the path of the first.
    public static final int HARD_LINK = 5;

    private final DataOutputStream out;
    private final FileRights rights;
    private Filter filter;
    private final Consumer<String> skipped;
    private final byte[] buffer = new byte[256 << 10];
    private final Set<String> folders = new HashSet<>();
    private int entries;

    /// Chooses what is written. It is asked about a folder before what is in it.
    @FunctionalInterface
    public interface Filter {
        boolean includes(String path, boolean folder) throws IOException;
    }

    /// @param skipped hears the paths of pipes, sockets and devices
    public ArchiveWriter(
            OutputStream out, FileRights rights, Filter filter, Consumer<String> skipped) {
        this.out = new DataOutputStream(out);
        this.rights = rights;
        this.filter = filter;
        this.skipped = skipped;
    }

    /// Writes what lies at `path` below `root`; the empty path is `root` itself.
    ///
    /// @throws NoSuchFileException when nothing lies there; nothing has been written then
    public void write(Path root, String path) throws IOException {
        descend(
                OpenFolder.of(root, rights),
                names(path),
                (folder, name, found) -> entry(folder, name, found, "", 0));
        out.write(END);
        out.flush();
    }

    /// The same, but a folder also gets what `added` chooses at that path below `other`.
    public void write(Path root, String path, Path other, Filter added) throws IOException {
        Visitor whole = (folder, name, found) -> entry(folder, name, found, "", 0);
        descend(OpenFolder.of(root, rights), names(path), whole);
        if (folders.contains("")
                && rights.run(
                        () -> Files.isDirectory(other.resolve(path), LinkOption.NOFOLLOW_LINKS))) {
            filter =
                    (inner, folder) ->
                            (folder && folders.contains(inner)
                                            || rights.run(() ->
                                                    isMissing(root.resolve(path).resolve(inner))))
                                    && added.includes(inner, folder);
            descend(OpenFolder.of(other, rights), names(path), whole);
        }
        out.write(END);
        out.flush();
    }

    /// `Files.notExists` can check with other rights than the thread's.
    private static boolean isMissing(Path path) {
        try {
            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return false;
        } catch (IOException failed) {
            return failed instanceof NoSuchFileException;
        }
    }

    /// {@return the first `max` entries by name of the folder at `path`; nothing is written}
    public List<FolderEntry> list(Path root, String path, int max) throws IOException {
        List<FolderEntry> listed = new ArrayList<>();
        descend(
                OpenFolder.of(root, rights),
                names(path),
                (parent, name, found) -> {
                    if (!found.isDirectory()) {
                        throw new IOException(
                                "'%s': expected a folder, found a file".formatted(path));
                    }
                    try (OpenFolder folder = inside(parent, name)) {
                        for (Path child : sortedNames(folder).stream().limit(max).toList()) {
                            try {
                                listed.add(
                                        FolderEntry.of(
                                                child.toString(), attributes(folder, child)));
                            } catch (NoSuchFileException deletedMeanwhile) {
                                // A running job changes its folder.
                            }
                        }
                    }
                });
        return listed;
    }

    private static List<String> names(String path) throws IOException {
        return path.isEmpty() ? List.of(".") : ArchiveReader.names(path);
    }

    private interface Visitor {
        void visit(OpenFolder parent, Path name, BasicFileAttributes found) throws IOException;
    }

    private void descend(OpenFolder folder, List<String> names, Visitor visitor)
            throws IOException {
        try (folder) {
            Path name = folder.path().getFileSystem().getPath(names.getFirst());
            BasicFileAttributes found = attributes(folder, name);
            if (names.size() > 1 && found.isDirectory()) {
                descend(inside(folder, name), names.subList(1, names.size()), visitor);
            } else if (names.size() == 1 && (found.isDirectory() || found.isRegularFile())) {
                visitor.visit(folder, name, found);
            } else {
                throw new IOException(
                        "'%s': expected a file or folder, found %s"
                                .formatted(
                                        name,
                                        found.isSymbolicLink()
                                                ? "a link; name its target"
                                                : found.isOther()
                                                        ? "a pipe, socket or device"
                                                        : "a path below a file"));
            }
        }
    }

    private BasicFileAttributes attributes(OpenFolder folder, Path name) throws IOException {
        return rights.run(() -> folder.attributes(name));
    }

    private OpenFolder inside(OpenFolder folder, Path name) throws IOException {
        return rights.run(() -> folder.folder(name));
    }

    private void entry(
            OpenFolder folder, Path name, BasicFileAttributes found, String path, int depth)
            throws IOException {
        checkDepth(path, depth);
        if (found.isDirectory()) {
            try (OpenFolder inner = inside(folder, name)) {
                head(FOLDER, path, found);
                children(inner, path, depth);
            }
        } else if (found.isSymbolicLink()) {
            String target =
                    NodePaths.of(
                            rights.run(() -> Files.readSymbolicLink(folder.path().resolve(name))));
            head(LINK, path, found);
            out.writeUTF(target);
        } else if (found.isRegularFile()) {
            try (SeekableByteChannel file = rights.run(() -> folder.file(name))) {
                head(FILE, path, found);
                content(file, path.isEmpty() ? name.toString() : path);
            }
        } else {
            skipped.accept(path);
        }
    }

    static void checkDepth(String path, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException(
                    "'%s': expected at most %d nested folders".formatted(path, MAX_DEPTH));
        }
    }

    private List<Path> sortedNames(OpenFolder folder) throws IOException {
        List<Path> names =
                rights.run(() ->
                        StreamSupport.stream(folder.entries().spliterator(), false)
                                .limit(MAX_ENTRIES + 1L)
                                .map(Path::getFileName)
                                .sorted()
                                .toList());
        if (names.size() > MAX_ENTRIES) {
            throw ArchiveReader.tooMany();
        }
        return names;
    }

    private void children(OpenFolder folder, String path, int depth) throws IOException {
        for (Path name : sortedNames(folder)) {
            String inner = path.isEmpty() ? name.toString() : path + "/" + name;
            try {
                BasicFileAttributes found = attributes(folder, name);
                if (filter.includes(inner, found.isDirectory())) {
                    entry(folder, name, found, inner, depth + 1);
                }
            } catch (NoSuchFileException deletedMeanwhile) {
                // An entry is opened before its first byte is written, so the stream stays whole.
            }
        }
    }

    private void head(int kind, String path, BasicFileAttributes found) throws IOException {
        if (kind == FOLDER && !folders.add(path)) {
            return;
        }
        if (++entries > MAX_ENTRIES) {
            throw ArchiveReader.tooMany();
        }
        out.write(kind);
        out.writeUTF(path);
        // Windows has no executable bit, so any file may be a program.
        out.writeShort(
                found instanceof PosixFileAttributes posix
                        ? posix.permissions().stream().mapToInt(one -> 0400 >> one.ordinal()).sum()
                        : 0755);
    }

    /// A file that grows is cut at the size that it had when it was opened.
    private void content(SeekableByteChannel file, String path) throws IOException {
        long left = file.size();
        out.writeLong(left);
        while (left > 0) {
            int count = file.read(ByteBuffer.wrap(buffer, 0, (int) Math.min(left, buffer.length)));
            if (count < 0) {
                throw new IOException(
                        "'%s' became shorter while it was read; try again".formatted(path));
            }
            out.write(buffer, 0, count);
            left -= count;
        }
    }
}
