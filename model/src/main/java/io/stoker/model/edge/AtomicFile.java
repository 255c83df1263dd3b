package io.stoker.model.edge;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Replaces a file by writing a temporary one and renaming it, so a reader sees the old content or
/// the new. `write` survives a crash of the process; `writeDurably` also survives a power failure.
public final class AtomicFile {

    /// Fills the temporary file. An exception leaves the old file in place.
    @FunctionalInterface
    public interface Content<E extends Exception> {
        void writeTo(Path temporary) throws IOException, E;
    }

    private final Path file;
    private final boolean secret;

    private AtomicFile(Path file, boolean secret) {
        this.file = file;
        this.secret = secret;
    }

    /// {@return a file with one writer at a time} Its temporary file is always `NAME.tmp`, so
    /// crashes leave at most one behind.
    public static AtomicFile of(Path file) {
        return new AtomicFile(file, false);
    }

    /// {@return a file that only its owner can ever read} It may have concurrent writers.
    public static AtomicFile secret(Path file) {
        return new AtomicFile(file, true);
    }

    /// Gives a file that every user can read this text, unless it has it already.
    public static void publish(Path file, String text) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            of(file).write(unfinished -> FileModes.set(Files.writeString(unfinished, text), 0644));
        }
    }

    public void write(String text) throws IOException {
        write(temporary -> Files.writeString(temporary, text));
    }

    public <E extends Exception> void write(Content<E> content) throws IOException, E {
        Path temporary =
                secret
                        ? Files.createTempFile(directory(), ".stoker-", ".tmp")
                        : file.resolveSibling(file.getFileName() + ".tmp");
        try {
            content.writeTo(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (Exception failure) {
            // A partial file would keep a full disk full.
            temporary.toFile().delete();
            throw failure;
        }
    }

    public void writeDurably(String text) throws IOException {
        writeDurably(temporary -> Files.writeString(temporary, text));
    }

    public <E extends Exception> void writeDurably(Content<E> content) throws IOException, E {
        this.<E>write(temporary -> {
            content.writeTo(temporary);
            sync(temporary);
        });
        sync(directory());
    }

    private Path directory() {
        return file.toAbsolutePath().resolveSibling(".");
    }

    private static void sync(Path path) throws IOException {
        // Windows cannot open a folder, and flushes only a file that is open for writing.
        boolean unix = path.getFileSystem().supportedFileAttributeViews().contains("unix");
        if (!unix && Files.isDirectory(path)) {
            return;
        }
        try (FileChannel channel =
                FileChannel.open(path, unix ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }
}
