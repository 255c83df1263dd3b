package io.stoker.protocol.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.stoker.model.edge.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// A digest of the metadata of a folder's selected entries. No content is read.
final class FolderState {
    private static final String ATTRIBUTES = "unix:mode,dev,ino,size,lastModifiedTime,ctime";
    private static final int TYPE_BITS = 0170000;
    private static final int FOLDER = 0040000;
    private static final int FILE = 0100000;
    private static final int LINK = 0120000;

    /// The resolution of exFAT, the finest of the file systems that have no change time.
    private static final long COARSE_NANOS = 10_000_000;

    private static final Set<String> LOCAL_TYPES =
            Set.of("apfs", "btrfs", "ext4", "f2fs", "overlay", "tmpfs", "xfs", "zfs");

    private final ArchiveWriter.Filter filter;
    private final MessageDigest entries = Sha256.newDigest();
    private final ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES * 6);
    private final UploadListing listing;
    private final List<String> special = new ArrayList<>();
    private final Map<Long, String> typeOfDevice = new HashMap<>();
    private final Set<Long> preciseDevices = new HashSet<>();

    /// Not in the digest, because an ignored file changes them too.
    private final List<Long> folderChangeTimes = new ArrayList<>();

    private final byte[] digest;

    FolderState(Path root, ArchiveWriter.Filter filter) throws IOException {
        this.filter = filter;
        listing = new UploadListing(root);
        add(root, "", attributes(root), 0);
        digest = entries.digest();
    }

    static boolean supported(Path root) {
        return root.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    byte[] digest() {
        return digest.clone();
    }

    UploadListing listing() {
        return listing;
    }

    /// {@return the paths of pipes, sockets and devices}
    List<String> special() {
        return List.copyOf(special);
    }

    /// {@return a filter for exactly the entries of the digest}
    ArchiveWriter.Filter selected() {
        return listing.selected();
    }

    /// {@return whether an edit is sure to change the digest} Many FUSE file systems report the
    /// modification time, which any program can set, as the change time.
    boolean reliable() {
        return preciseDevices.containsAll(typeOfDevice.keySet())
                && typeOfDevice.values().stream().noneMatch(type -> type.contains("fuse"));
    }

    /// {@return whether nothing has changed in between} A folder that was moved away and back
    /// counts as a change.
    boolean sameAs(FolderState later) {
        return Arrays.equals(digest, later.digest)
                && folderChangeTimes.equals(later.folderChangeTimes);
    }

    private void add(Path entry, String path, Map<String, Object> listed, int depth)
            throws IOException {
        listing.add(path, type(listed) == FILE ? number(listed, "size") : 0, type(listed) == LINK);
        ArchiveWriter.checkDepth(path, depth);
        long device = number(listed, "dev");
        Map<String, Object> found = listed;
        if (!LOCAL_TYPES.contains(fileSystemType(device, entry)) && type(listed) == FILE) {
            // NFS caches attributes for up to a minute, and asks the server when a file is opened.
            Files.newByteChannel(entry).close();
            found = attributes(entry);
        }
        long changed = number(found, "ctime");
        if (changed % COARSE_NANOS != 0) {
            preciseDevices.add(device);
        }
        text(path);
        numbers.clear().putLong(number(found, "mode"));
        if (type(found) == FOLDER) {
            entries.update(numbers.flip());
            folderChangeTimes.add(changed);
            children(entry, path, depth);
            return;
        }
        long size = number(found, "size");

        numbers.putLong(device).putLong(number(found, "ino")).putLong(size);
        entries.update(numbers.putLong(number(found, "lastModifiedTime")).putLong(changed).flip());
        if (type(found) == LINK) {
            text(Files.readSymbolicLink(entry).toString());
        } else if (type(found) != FILE) {
            special.add(path);
        }
    }

    private void children(Path folder, String path, int depth) throws IOException {
        List<Path> children = new ArrayList<>();
        try (DirectoryStream<Path> listed = Files.newDirectoryStream(folder)) {
            for (Path child : listed) {
                children.add(child);
                if (children.size() > ArchiveWriter.MAX_ENTRIES) {
                    throw ArchiveReader.tooMany();
                }
            }
        } catch (DirectoryIteratorException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        children.sort(null);
        String prefix = path.isEmpty() ? "" : path + "/";
        for (Path child : children) {
            String inner = prefix + child.getFileName();
            try {
                Map<String, Object> found = attributes(child);
                if (filter.includes(inner, type(found) == FOLDER)) {
                    add(child, inner, found, depth + 1);
                }
            } catch (NoSuchFileException deletedMeanwhile) {
                // The archive leaves it out too.
            }
        }
    }

    private String fileSystemType(long device, Path entry) {
        return typeOfDevice.computeIfAbsent(
                device,
                _ -> {
                    try {
                        return Files.getFileStore(entry).type();
                    } catch (IOException noMountTable) {
                        return "";
                    }
                });
    }

    private void text(String text) {
        entries.update(text.getBytes(StandardCharsets.UTF_8));
        entries.update((byte) 0);
    }

    private static Map<String, Object> attributes(Path entry) throws IOException {
        return Files.readAttributes(entry, ATTRIBUTES, NOFOLLOW_LINKS);
    }

    private static long type(Map<String, Object> found) {
        return number(found, "mode") & TYPE_BITS;
    }

    private static long number(Map<String, Object> found, String name) {
        Object value = Objects.requireNonNull(found.get(name));
        return value instanceof FileTime time
                ? time.to(TimeUnit.NANOSECONDS)
                : ((Number) value).longValue();
    }
}
