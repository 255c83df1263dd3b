package io.stoker.model.edge;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Walks a folder that others may write meanwhile. What is deleted or renamed during the walk is
/// left out, where `Files.walk` would throw. A missing root is empty, and no link is followed.
public final class FileTree {

    private FileTree() {}

    /// Acts on one entry. It may fail because the entry is gone by now.
    @FunctionalInterface
    public interface Visitor {
        void visit(Path entry, BasicFileAttributes attributes) throws IOException;
    }

    /// Visits the regular files, and the links to such files with the attributes of their targets.
    public static void forEachFile(Path root, Visitor visitor) throws IOException {
        Visitor files =
                (entry, attributes) -> {
                    if (attributes.isRegularFile()) {
                        visitor.visit(entry, attributes);
                    } else if (attributes.isSymbolicLink() && Files.isRegularFile(entry)) {
                        visitor.visit(
                                entry, Files.readAttributes(entry, BasicFileAttributes.class));
                    }
                };
        Files.walkFileTree(root, new Walk(files, false, false));
    }

    /// {@return what [#forEachFile] visits, sorted}
    public static List<Path> files(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        forEachFile(root, (file, _) -> files.add(file));
        files.sort(null);
        return files;
    }

    /// {@return the sizes of all files and links; those that cannot be read count nothing}
    public static long bytes(Path root) throws IOException {
        long[] bytes = {0};
        Files.walkFileTree(root, new Walk((_, found) -> bytes[0] += found.size(), false, true));
        return bytes[0];
    }

    /// Deletes the root and all below it.
    public static void delete(Path root) throws IOException {
        Files.walkFileTree(root, new Walk((entry, _) -> Files.delete(entry), true, false));
    }

    /// {@return whether an access failed because the entry is gone} NFS reports that as a stale
    /// handle.
    public static boolean vanished(Path entry, IOException failure) {
        return failure instanceof NoSuchFileException
                || Files.notExists(entry, LinkOption.NOFOLLOW_LINKS);
    }

    private static final class Walk extends SimpleFileVisitor<Path> {
        private final Visitor visitor;
        private final boolean deletesFolders;
        private final boolean skipsUnreadable;

        Walk(Visitor visitor, boolean deletesFolders, boolean skipsUnreadable) {
            this.visitor = visitor;
            this.deletesFolders = deletesFolders;
            this.skipsUnreadable = skipsUnreadable;
        }

        @Override
        public FileVisitResult visitFile(Path entry, BasicFileAttributes attributes)
                throws IOException {
            try {
                visitor.visit(entry, attributes);
                return FileVisitResult.CONTINUE;
            } catch (IOException failure) {
                return visitFileFailed(entry, failure);
            }
        }

        @Override
        public FileVisitResult visitFileFailed(Path entry, IOException failure) throws IOException {
            if (skipsUnreadable || vanished(entry, failure)) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
                throws IOException {
            if (failure != null) {
                return visitFileFailed(folder, failure);
            }
            if (deletesFolders) {
                Files.deleteIfExists(folder);
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
