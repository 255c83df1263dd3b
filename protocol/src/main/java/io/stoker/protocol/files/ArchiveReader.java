package io.stoker.protocol.files;

import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.NodePaths;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/// Unpacks what an [ArchiveWriter] wrote, and does not trust it: an entry is made only in a folder
/// that the same stream has named, and links are made last, so nothing is written through one.
public final class ArchiveReader {
    private static final int OWNER_READ = 0400;

    private static final int MAX_PATH_CHARS = 4_096;
    private static final int MAX_NOTES = 100;

    /// Bounds the memory for the names of folders and links.
    private static final int MAX_KEPT_CHARS = 32 << 20;

    private final DataInputStream in;
    private final FileRights rights;
    private final BiFunction<Path, byte[], byte[]> smallFiles;
    private final LocalNames localNames = new LocalNames();
    private final List<String> notes = new ArrayList<>();

    /// From a folder's path in the archive to its path below the target.
    private final Map<String, String> folders = new HashMap<>();

    private final Map<String, String> links = new LinkedHashMap<>();
    private final byte[] buffer = new byte[256 << 10];
    private final Map<Path, FileTime> folderTimes = new HashMap<>();

    /// Where the files with a time were put, which may get further names.
    private final Map<String, Path> timedFiles = new HashMap<>();

    // Of the entry that is being read.
    private Optional<FileTime> time = Optional.empty();
    private boolean sparse;

    private long keptChars;
    private int files;
    private long bytes;

    /// The regular files that were unpacked.
    ///
    /// @param notes what was renamed or left out, because this file system cannot hold it
    public record Totals(int files, long bytes, List<String> notes) {}

    public ArchiveReader(InputStream in, FileRights rights) {
        this(in, rights, (_, content) -> content);
    }

    /// @param smallFiles gives what to write for a file of up to 256 KiB
    public ArchiveReader(
            InputStream in, FileRights rights, BiFunction<Path, byte[], byte[]> smallFiles) {
        this.in = new DataInputStream(in);
        this.rights = rights;
        this.smallFiles = smallFiles;
    }

    /// Makes `target` the stream's file or folder. Files that are there already are replaced.
    public Totals unpack(Path target) throws IOException {
        try {
            int entries = 0;
            for (int kind = in.readUnsignedByte();
                    kind != ArchiveWriter.END;
                    kind = in.readUnsignedByte()) {
                if (kind == ArchiveWriter.DETAILS) {
                    time = Optional.of(FileTime.from(in.readLong(), TimeUnit.NANOSECONDS));
                    sparse = in.readBoolean();
                    kind = in.readUnsignedByte();
                }
                if (++entries > ArchiveWriter.MAX_ENTRIES) {
                    throw tooMany();
                }
                entry(kind, in.readUTF(), entries == 1, target);
                time = Optional.empty();
                sparse = false;
            }
            for (Map.Entry<String, String> link : links.entrySet()) {
                link(
                        target.resolve(link.getKey()),
                        target.getFileSystem().getPath(link.getValue()));
            }
            for (Map.Entry<Path, FileTime> folder : folderTimes.entrySet()) {
                rights.run(() -> Files.setLastModifiedTime(folder.getKey(), folder.getValue()));
            }
            return new Totals(files, bytes, List.copyOf(notes));
        } catch (EOFException early) {
            throw new IOException("the files end too early; try again", early);
        } catch (InvalidPathException unmappable) {
            throw new IOException(
                    "a file's name cannot be written in this locale; set LC_ALL=C.UTF-8",
                    unmappable);
        }
    }

    private void entry(int kind, String path, boolean first, Path target) throws IOException {
        boolean placed =
                first
                        ? path.isEmpty() && kind != ArchiveWriter.LINK
                        : folders.containsKey(parent(path));
        if (!placed) {
            throw new IOException(
                    "'%s': expected a path in a folder that came before it".formatted(path));
        }
        String local = first || rights != FileRights.OWN ? path : localPath(path, target);
        Path place = target.resolve(local);
        int mode = in.readUnsignedShort();
        switch (kind) {
            case ArchiveWriter.FOLDER -> {
                keep(path);
                rights.run(() ->
                        Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)
                                ? place
                                : Files.createDirectory(
                                        place, FileModes.attributes(place, mode | 0700)));
                folders.put(path, local);
                time.ifPresent(one -> folderTimes.put(place, one));
            }
            case ArchiveWriter.FILE -> {
                file(place, mode);
                time.ifPresent(_ -> timedFiles.put(path, place));
            }
            case ArchiveWriter.HARD_LINK -> hardLink(place, in.readUTF());
            case ArchiveWriter.LINK -> {
                String to = in.readUTF();
                keep(path + to);
                if (NodePaths.isWindows(target)) {
                    note("Skipped %s: it is a link to %s.".formatted(path, to));
                } else {
                    links.put(local, to);
                }
            }
            default ->
                    throw new IOException(
                            "'%s': expected a file, folder or link, found kind %d"
                                    .formatted(path, kind));
        }
    }

    private static String parent(String path) throws IOException {
        List<String> names = names(path);
        return String.join("/", names.subList(0, names.size() - 1));
    }

    private String localPath(String path, Path target) throws IOException {
        String folder = folders.getOrDefault(parent(path), "");
        String name = NodePaths.fileName(path);
        String chosen = localNames.choose(target.resolve(folder), name);
        if (!chosen.equals(name)) {
            note(
                    "Renamed %s to %s: this file system cannot keep its name."
                            .formatted(path, chosen));
        }
        return folder.isEmpty() ? chosen : folder + "/" + chosen;
    }

    private void note(String text) {
        if (notes.size() <= MAX_NOTES) {
            notes.add(notes.size() < MAX_NOTES ? text : "More files were renamed or skipped.");
        }
    }

    private void keep(String text) throws IOException {
        keptChars += text.length();
        if (keptChars > MAX_KEPT_CHARS) {
            throw new IOException("expected at most 32 MiB of names of folders and links");
        }
    }

    /// The file gets its name once it is whole, so a broken transfer leaves the old one.
    private void file(Path place, int mode) throws IOException {
        long size = in.readLong();
        Path part =
                place.resolveSibling(
                        ".stoker-" + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        requireNoFolder(place);
        try {
            // Java opens a file to set its time.
            content(part, place, time.isPresent() ? mode | OWNER_READ : mode, size);
            if (time.isPresent()) {
                rights.run(() -> setTime(part, time.get(), mode));
            }
            rights.run(() -> Files.move(part, place, StandardCopyOption.ATOMIC_MOVE));
        } catch (IOException failed) {
            rights.run(() -> Files.deleteIfExists(part));
            throw failed;
        }
        files++;
        bytes += size;
    }

    private static Path setTime(Path file, FileTime time, int mode) throws IOException {
        Files.setLastModifiedTime(file, time);
        if ((mode & OWNER_READ) == 0 && FileModes.supported(file)) {
            // The umask has applied to the others.
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            permissions.remove(PosixFilePermission.OWNER_READ);
            Files.setPosixFilePermissions(file, permissions);
        }
        return file;
    }

    private void content(Path part, Path place, int mode, long size) throws IOException {
        try (SeekableByteChannel file =
                rights.run(() ->
                        Files.newByteChannel(
                                part,
                                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                                FileModes.attributes(part, mode)))) {
            for (long left = size; left > 0; left -= buffer.length) {
                int count = (int) Math.min(left, buffer.length);
                in.readFully(buffer, 0, count);
                ByteBuffer bytes =
                        count == size
                                ? ByteBuffer.wrap(
                                        smallFiles.apply(place, Arrays.copyOf(buffer, count)))
                                : ByteBuffer.wrap(buffer, 0, count);
                SparseFiles.write(file, size - left, bytes, sparse);
            }
            if (sparse) {
                SparseFiles.extend(file, size);
            }
        }
    }

    private void hardLink(Path place, String firstPath) throws IOException {
        if (!(timedFiles.get(firstPath) instanceof Path first)) {
            throw new IOException("'%s': expected a file that came before".formatted(firstPath));
        }
        requireNoFolder(place);
        rights.run(() -> {
            Files.deleteIfExists(place);
            try {
                return Files.createLink(place, first);
            } catch (FileSystemException noHardLinks) {
                return Files.copy(first, place, StandardCopyOption.COPY_ATTRIBUTES);
            }
        });
        files++;
    }

    private void link(Path place, Path to) throws IOException {
        requireNoFolder(place);
        rights.run(() -> {
            Files.deleteIfExists(place);
            return Files.createSymbolicLink(place, to);
        });
    }

    private void requireNoFolder(Path place) throws IOException {
        if (rights.run(() -> Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS))) {
            throw new IOException(
                    "%s is a folder, and is not replaced by a file or link".formatted(place));
        }
    }

    /// {@return the parts of a relative path that stays below where it begins}
    static List<String> names(String path) throws IOException {
        List<String> names = List.of(path.split("/", -1));
        if (path.length() > MAX_PATH_CHARS
                || names.size() > ArchiveWriter.MAX_DEPTH
                || path.indexOf(0) >= 0
                || names.contains("")
                || names.contains(".")
                || names.contains("..")) {
            throw new IOException(
                    "'%.200s': expected a relative path without '..', of at most %d characters and %d parts"
                            .formatted(path, MAX_PATH_CHARS, ArchiveWriter.MAX_DEPTH));
        }
        return names;
    }

    static IOException tooMany() {
        return new IOException(
                "expected at most %d files and folders, found more; name a smaller folder"
                        .formatted(ArchiveWriter.MAX_ENTRIES));
    }

    /// {@return a failure in words; the JDK's file exceptions have only a path as their message}
    public static String describe(IOException failed) {
        return switch (failed) {
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            case NoSuchFileException missing -> missing.getFile() + ": no such file or folder";
            case FileAlreadyExistsException taken ->
                    taken.getFile() + ": expected a folder, found a file or link; move it away";
            case EOFException _ -> "the connection was closed";
            default -> String.valueOf(failed.getMessage());
        };
    }
}
