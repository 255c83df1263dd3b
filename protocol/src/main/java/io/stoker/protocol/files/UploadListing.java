package io.stoker.protocol.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the names and sizes of a folder's selected entries say before any content is read.
final class UploadListing {

    private static final int MAX_NAMED = 3;

    private final Path root;
    private final Set<String> paths = new HashSet<>();
    private final Map<String, Long> bytesByTopEntry = new TreeMap<>();
    private final List<String> links = new ArrayList<>();
    private long bytes;

    UploadListing(Path root) {
        this.root = root;
    }

    /// Lists a folder on a file system that has no [FolderState].
    static UploadListing of(Path root, ArchiveWriter.Filter filter) throws IOException {
        var listing = new UploadListing(root);
        listing.add("", 0, false);
        listing.walk(root, "", filter, 1);
        return listing;
    }

    private void walk(Path folder, String prefix, ArchiveWriter.Filter filter, int depth)
            throws IOException {
        List<Path> children;
        try (Stream<Path> listed = Files.list(folder)) {
            children = listed.limit(ArchiveWriter.MAX_ENTRIES + 1L).sorted().toList();
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        for (Path child : children) {
            String path = prefix + child.getFileName();
            try {
                var found =
                        Files.readAttributes(
                                child, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                if (filter.includes(path, found.isDirectory())) {
                    ArchiveWriter.checkDepth(path, depth);
                    add(path, found.isRegularFile() ? found.size() : 0, found.isSymbolicLink());
                    if (found.isDirectory()) {
                        walk(child, path + "/", filter, depth + 1);
                    }
                }
            } catch (NoSuchFileException deletedMeanwhile) {
                // The archive leaves it out too.
            }
        }
    }

    void add(String path, long size, boolean link) throws IOException {
        paths.add(path);
        if (paths.size() > ArchiveWriter.MAX_ENTRIES) {
            throw ArchiveReader.tooMany();
        }
        if (size > 0) {
            bytes += size;
            int slash = path.indexOf('/');
            bytesByTopEntry.merge(slash < 0 ? path : path.substring(0, slash + 1), size, Long::sum);
        }
        if (link) {
            links.add(path);
        }
    }

    /// {@return the size of all files}
    long bytes() {
        return bytes;
    }

    /// {@return a filter for exactly these entries}
    ArchiveWriter.Filter selected() {
        return (path, _) -> paths.contains(path);
    }

    void requireAtMost(long maxBytes) throws IOException {
        if (bytes > maxBytes) {
            throw new IOException(
                    "expected at most %s, found %s; the largest: %s. List them in .gitignore, and keep data sets on a shared file system"
                            .formatted(
                                    size(maxBytes),
                                    size(bytes),
                                    bytesByTopEntry.entrySet().stream()
                                            .sorted(
                                                    Map.Entry.<String, Long>comparingByValue()
                                                            .reversed())
                                            .limit(MAX_NAMED)
                                            .map(entry ->
                                                    entry.getKey()
                                                            + " ("
                                                            + size(entry.getValue())
                                                            + ")")
                                            .collect(Collectors.joining(", "))));
        }
    }

    private static String size(long bytes) {
        return bytes < 1 << 30
                ? Math.ceilDiv(bytes, 1 << 20) + " MiB"
                : String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1 << 30));
    }

    /// {@return the links whose targets are not sent, each as `link -> target`}
    List<String> linksWithoutTarget() throws IOException {
        List<String> found = new ArrayList<>();
        for (String path : links) {
            Path link = root.resolve(path);
            try {
                Path target = Files.readSymbolicLink(link);
                if (target.isAbsolute()
                        || root.relativize(link).resolveSibling(target).normalize().startsWith("..")
                        || Files.exists(link) && !isSent(link.toRealPath())) {
                    found.add(path + " -> " + target);
                }
            } catch (NoSuchFileException deletedMeanwhile) {
                // The archive leaves it out.
            }
        }
        return found;
    }

    private boolean isSent(Path real) {
        return real.startsWith(root)
                && paths.contains(
                        root.relativize(real)
                                .toString()
                                .replace(root.getFileSystem().getSeparator(), "/"));
    }
}
