package io.stoker.server.result.store;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.FileTree;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// A file for each object, in a directory that all controllers mount. Only their account can read
/// the files.
record DirectoryStore(Path root) implements ObjectStore {
    DirectoryStore {
        try {
            Files.createDirectories(root, FileModes.attributes(root, 0700));
            Files.delete(Files.createTempFile(root, ".stoker-", ".tmp"));
        } catch (IOException refused) {
            throw new IllegalArgumentException(
                    "resultStore: expected a directory that %s can write, found %s"
                            .formatted(System.getProperty("user.name"), refused),
                    refused);
        }
    }

    @Override
    public void put(String key, byte[] bytes) throws IOException {
        Path file = root.resolve(Keys.checked(key));
        requireRoot();
        Files.createDirectories(file.resolveSibling(""), FileModes.attributes(root, 0700));
        AtomicFile.secret(file).writeDurably(temporary -> Files.write(temporary, bytes));
        try (FileChannel entries = FileChannel.open(root)) {
            entries.force(true);
        }
    }

    @Override
    public byte[] get(String key) throws IOException {
        try {
            return Files.readAllBytes(root.resolve(Keys.checked(key)));
        } catch (NoSuchFileException absent) {
            requireRoot();
            throw absent;
        }
    }

    @Override
    public void deleteAll(String prefix) throws IOException {
        requireRoot();
        FileTree.delete(root.resolve(Keys.folder(prefix)));
    }

    /// A share that has gone is an outage, and not an empty store.
    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("resultStore %s is missing; mount it again".formatted(root));
        }
    }

    @Override
    public String description() {
        return root.toString();
    }

    @Override
    public void close() {}
}
