package io.stoker.agent.os;

import io.stoker.model.edge.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes directories with everything in them; links are removed, not followed.
public final class Trees {
    private static final Logger LOG = LoggerFactory.getLogger(Trees.class);

    /// Each folder inside another one costs open files and stack while it is deleted; a program may
    /// have made them without end.
    private static final int DEEPEST = 1_000;

    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

    private Trees() {}

    /// Deletes what has this name in a folder that is open, wherever that lies by now.
    ///
    /// @param deepest how many folders inside each other it may be
    private static void delete(SecureDirectoryStream<Path> folder, Path name, int deepest)
            throws IOException {
        BasicFileAttributes attributes =
                folder.getFileAttributeView(
                                name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .readAttributes();
        if (!attributes.isDirectory()) {
            folder.deleteFile(name);
            return;
        }
        if (deepest == 0) {
            throw new IOException(
                    "there are more than %d folders inside each other".formatted(DEEPEST));
        }
        try (SecureDirectoryStream<Path> inside =
                folder.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
            for (Path each : inside) {
                try {
                    delete(inside, each.getFileName(), deepest - 1);
                } catch (NoSuchFileException deletedMeanwhile) {
                    // A process of the job may still be cleaning up.
                }
            }
        } catch (DirectoryIteratorException unreadable) {
            throw new IOException(unreadable);
        }
        folder.deleteDirectory(name);
    }

    /// Deletes a directory, or says in the agent's log why it stays.
    ///
    /// @return whether it is gone
    public static boolean deleteIfPossible(Path root) {
        try {
            delete(root);
            return true;
        } catch (IOException stays) {
            LOG.warn("{} could not be deleted: {}", root, stays.toString());
            return false;
        }
    }

    /// What is mounted below a job's folder, such as a share, is not the job's to lose.
    private static void requireNoMount(Path root) throws IOException {
        if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        String below = root.toRealPath().toString().replace(" ", "\\040") + "/";
        try (Stream<String> mounts = Files.lines(MOUNTS, StandardCharsets.ISO_8859_1)) {
            Optional<String> mount =
                    mounts.map(line -> line.split(" ")[4])
                            .filter(point -> (point + "/").startsWith(below))
                            .findFirst();
            if (mount.isPresent()) {
                throw new IOException("a file system is mounted at " + mount.get());
            }
        }
    }

    /// Deletes a directory, or a file. Folders that a program made read-only or unreadable go too.
    public static void delete(Path root) throws IOException {
        requireNoMount(root);
        if ((int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") == 0) {
            // Jobs may run as another user, who could put a link to anything into the way.
            try (DirectoryStream<Path> parent = Files.newDirectoryStream(root.resolveSibling(""))) {
                if (parent instanceof SecureDirectoryStream<Path> folder) {
                    delete(folder, root.getFileName(), DEEPEST);
                    return;
                }
            }
        }
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes now)
                            throws IOException {
                        if (!Files.isWritable(folder) || !Files.isExecutable(folder)) {
                            Files.setPosixFilePermissions(
                                    folder, PosixFilePermissions.fromString("rwx------"));
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.deleteIfExists(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path folder, IOException failed)
                            throws IOException {
                        if (!folder.equals(root) && FileTree.vanished(folder, failed)) {
                            return FileVisitResult.CONTINUE;
                        }
                        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                                || Files.isReadable(folder)) {
                            throw failed;
                        }
                        Files.setPosixFilePermissions(
                                folder, PosixFilePermissions.fromString("rwx------"));
                        if (!Files.isReadable(folder)) {
                            throw failed;
                        }
                        delete(folder);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(
                            Path directory, @org.jspecify.annotations.Nullable IOException failed)
                            throws IOException {
                        Optional<IOException> failure = Optional.ofNullable(failed);
                        if (failure.isPresent()) {
                            throw failure.get();
                        }
                        Files.deleteIfExists(directory);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }
}
