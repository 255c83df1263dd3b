package io.stoker.agent.setup;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.Descriptor;
import io.stoker.agent.os.EffectiveAccess;
import io.stoker.model.edge.Sha256;
import io.stoker.model.feature.BindMount;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the files of a job's `setupKey` with the rights of its user.
///
/// @param work where relative names begin
/// @param image its root file system; empty for none
/// @param progress hears of each file
record SetupFiles(
        UserFiles files, Path work, String image, List<BindMount> mounts, Runnable progress) {
    private static final int MAX_FILES = 100_000;

    /// {@return the hash of each file that these names, folders and patterns stand for}
    ///
    /// @throws UnusableKey if one of them stands for no file, or a file cannot be read
    SortedMap<String, String> hashes(List<String> entries) throws UnusableKey {
        SortedMap<String, String> hashes = new TreeMap<>();
        for (String entry : entries) {
            SortedMap<String, String> found;
            try {
                found = files.access(() -> hashes(entry));
            } catch (IOException
                    | DirectoryIteratorException
                    | IllegalArgumentException unreadable) {
                throw new UnusableKey(
                        "setupKey: cannot read '%s' on this node: %s"
                                .formatted(entry, unreadable.getMessage()));
            }
            if (found.isEmpty()) {
                throw new UnusableKey(
                        "setupKey: expected a file for '%s', found none on this node; correct the name, or upload the file"
                                .formatted(entry));
            }
            hashes.putAll(found);
        }
        return hashes;
    }

    private SortedMap<String, String> hashes(String entry) throws IOException {
        int wildcard = entry.replace('?', '*').replace('[', '*').replace('{', '*').indexOf('*');
        int cut = wildcard < 0 ? entry.length() : entry.lastIndexOf('/', wildcard) + 1;
        Path base = onNode(work.resolve(entry.substring(0, cut)));
        SortedMap<String, String> hashes = new TreeMap<>();
        if (!EffectiveAccess.exists(base)) {
            return hashes;
        }
        for (Path match : wildcard < 0 ? List.of(base) : matches(base, entry.substring(cut))) {
            for (Path file : below(match, Integer.MAX_VALUE)) {
                if (Files.isRegularFile(file)) {
                    hashes.put(entry + " " + base.relativize(file), hash(file));
                    requireFew(hashes.size());
                }
            }
        }
        return hashes;
    }

    private static List<Path> matches(Path base, String pattern) throws IOException {
        Path parts = Path.of(pattern);
        PathMatcher matcher =
                base.getFileSystem()
                        .getPathMatcher("glob:" + parts.toString().replace("**/", "{**/,}"));
        int depth = pattern.contains("**") ? Integer.MAX_VALUE : parts.getNameCount();
        return below(base, depth).stream()
                .filter(one -> matcher.matches(base.relativize(one)))
                .toList();
    }

    private static List<Path> below(Path top, int depth) throws IOException {
        List<Path> found = new ArrayList<>();
        collect(top, depth, found);
        return found;
    }

    /// Follows links, as the `setup` would.
    private static void collect(Path path, int depth, List<Path> found) throws IOException {
        found.add(path);
        requireFew(found.size());
        if (depth > 0 && Files.isDirectory(path)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
                for (Path entry : entries) {
                    collect(entry, depth - 1, found);
                }
            }
        }
    }

    private static void requireFew(int count) throws IOException {
        if (count > MAX_FILES) {
            throw new IOException(
                    "expected at most %d files and folders, found more; name fewer"
                            .formatted(MAX_FILES));
        }
    }

    /// A job with an image names its files as it sees them.
    private Path onNode(Path seen) {
        Optional<Path> mounted =
                mounts.stream()
                        .filter(one -> seen.startsWith(one.target()))
                        .max(Comparator.comparing(BindMount::target))
                        .map(one ->
                                Path.of(one.source())
                                        .resolve(Path.of(one.target()).relativize(seen)));
        return mounted.orElseGet(() ->
                !image.isEmpty() && !EffectiveAccess.exists(seen)
                        ? Path.of(image, seen.toString())
                        : seen);
    }

    /// A link into `/proc/self/fd` leads past the folders that guard the agent's open files, so the
    /// user must also reach the file by its real name.
    private String hash(Path file) throws IOException {
        progress.run();
        try (Descriptor held = Descriptor.hold(file)) {
            Path real = Files.readSymbolicLink(held.path());
            if (real.startsWith("/proc")
                    || !Files.isRegularFile(held.path())
                    || !Files.isSameFile(real, held.path())) {
                throw new FileSystemException(file.toString(), null, "expected a plain file");
            }
            MessageDigest digest = Sha256.newDigest();
            try (InputStream content = Files.newInputStream(held.path())) {
                content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            }
            return HexFormat.of().formatHex(digest.digest());
        }
    }
}
