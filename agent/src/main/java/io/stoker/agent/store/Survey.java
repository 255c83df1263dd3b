package io.stoker.agent.store;

import io.stoker.agent.store.disk.Opening;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.FileStamp;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// What lies at a path: a file, or a directory with everything below it. Links are never followed.
/// Two surveys are equal when nothing has changed in between.
///
/// @param found a directory stands before what is in it, and names are in order
record Survey(List<Found> found) {

    /// A name in the checkpoint.
    ///
    /// @param path below the checkpoint, with `/`; empty for the checkpoint itself
    /// @param mode permission bits
    record Found(String path, int mode, Kind kind) {}

    /// What a name stands for.
    sealed interface Kind {

        /// A file.
        record Plain(long size, FileStamp stamp) implements Kind {}

        /// A directory.
        record Folder() implements Kind {}

        /// A symbolic link.
        record Link(String to) implements Kind {}
    }

    /// More than any checkpoint needs; each costs some 200 bytes of memory.
    private static final int MOST_FOUND = 200_000;

    /// What the store itself puts beside checkpoints begins so.
    static final String OWN_PREFIX = ".stoker-";

    private static final String ATTRIBUTES = "unix:uid,mode,ino,size,lastModifiedTime,ctime";
    private static final int FORMAT_BITS = 0xf000;
    private static final int DIRECTORY = 0x4000;
    private static final int REGULAR = 0x8000;
    private static final int LINK = 0xa000;
    private static final int PERMISSION_BITS = 0x1ff;

    /// Looks at a path.
    ///
    /// @throws IOException also when there is something that no checkpoint can hold
    static Survey of(Path root) throws IOException {
        return of(root, new Opening.ByPath());
    }

    /// The same, where only some users' files may be read.
    static Survey of(Path root, Opening opening) throws IOException {
        return opening.files()
                .access(() -> {
                    List<Found> found = new ArrayList<>();
                    add(root, "", found, opening);
                    return new Survey(found);
                });
    }

    /// {@return the same as entries of a manifest that names no chunks}
    List<CheckpointEntry> entries() {
        return found.stream()
                .map(one -> {
                    CheckpointEntry.Builder entry =
                            CheckpointEntry.newBuilder().setPath(one.path()).setMode(one.mode());
                    return switch (one.kind()) {
                        case Kind.Folder() -> entry.setDirectory(true).build();
                        case Kind.Link(String to) -> entry.setLink(to).build();
                        case Kind.Plain(long size, FileStamp stamp) ->
                                entry.setFile(
                                                CheckpointFile.newBuilder()
                                                        .setSize(size)
                                                        .setStamp(stamp))
                                        .build();
                    };
                })
                .toList();
    }

    /// {@return the sizes of the files, or the largest number when they are more}
    long bytes() {
        long bytes = 0;
        for (Found one : found) {
            if (one.kind() instanceof Kind.Plain(long size, FileStamp _)) {
                bytes += Math.min(size, Long.MAX_VALUE - bytes);
            }
        }
        return bytes;
    }

    /// {@return when a file was changed last, in nanoseconds since the epoch}
    long youngestNanos() {
        long youngest = Long.MIN_VALUE;
        for (Found one : found) {
            if (one.kind() instanceof Kind.Plain(long _, FileStamp stamp)) {
                youngest = Math.max(youngest, stamp.getChangedNanos());
            }
        }
        return youngest;
    }

    private static void add(Path at, String path, List<Found> found, Opening opening)
            throws IOException {
        Map<String, Object> attributes =
                Files.readAttributes(at, ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
        opening.requireOwner(at, (int) get(attributes, "uid"));
        int bits = (int) get(attributes, "mode");
        int mode = bits & PERMISSION_BITS;
        if (found.size() == MOST_FOUND) {
            throw new IOException(
                    "expected at most %d files in a checkpoint; put them into fewer"
                            .formatted(MOST_FOUND));
        }
        switch (bits & FORMAT_BITS) {
            case REGULAR -> found.add(new Found(path, mode, plain(attributes)));
            case LINK -> found.add(new Found(path, mode, link(at, path)));
            case DIRECTORY -> {
                found.add(new Found(path, mode, new Kind.Folder()));
                for (Path inside : sorted(at)) {
                    String name = String.valueOf(inside.getFileName());
                    try {
                        add(inside, path.isEmpty() ? name : path + "/" + name, found, opening);
                    } catch (NoSuchFileException goneMeanwhile) {
                        // The store compares two surveys, which shows any change that matters.
                    }
                }
            }
            default ->
                    throw new IOException(
                            "expected files, directories and links, found something else at " + at);
        }
    }

    private static Kind plain(Map<String, Object> attributes) throws IOException {
        FileStamp stamp =
                FileStamp.newBuilder()
                        .setInode((long) get(attributes, "ino"))
                        .setModifiedNanos(nanos(get(attributes, "lastModifiedTime")))
                        .setChangedNanos(nanos(get(attributes, "ctime")))
                        .build();
        return new Kind.Plain((long) get(attributes, "size"), stamp);
    }

    private static Object get(Map<String, Object> attributes, String name) throws IOException {
        return Optional.ofNullable(attributes.get(name))
                .orElseThrow(() -> new IOException("this file system knows no " + name));
    }

    private static long nanos(Object time) {
        return ((FileTime) time).to(TimeUnit.NANOSECONDS);
    }

    private static Kind link(Path at, String path) throws IOException {
        String to = Files.readSymbolicLink(at).toString();
        try {
            Manifest.requireInsideLink(path, to);
        } catch (IOException outside) {
            throw new IOException(
                    "%s is a link to %s, which is not in the checkpoint; save the file itself"
                            .formatted(at, to),
                    outside);
        }
        return new Kind.Link(to);
    }

    private static List<Path> sorted(Path directory) throws IOException {
        List<Path> names = new ArrayList<>();
        // With the dot, a named pipe that has taken its place is an error, and not waited for.
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory.resolve("."))) {
            for (Path each : all) {
                if (!String.valueOf(each.getFileName()).startsWith(OWN_PREFIX)) {
                    names.add(directory.resolve(each.getFileName()));
                }
            }
        }
        names.sort(null);
        return names;
    }
}
