package io.stoker.agent.result;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/// Tells the nodes that see the same `nodeOutputs`, by a file that the first of them leaves there.
public final class SharedDisk {
    private static final String FILE = ".disk-id";

    private SharedDisk() {}

    /// {@return the value of [Place#LABEL]}
    public static String id(Path outputs) throws IOException {
        Path file = outputs.resolve(FILE);
        if (Files.notExists(file)) {
            String id = UUID.randomUUID().toString();
            Path own = outputs.resolve(FILE + "-" + id);
            AtomicFile.of(own).writeDurably(id);
            try {
                // Unlike a rename, a link does not replace the file of a node that was faster.
                Files.createLink(file, own);
            } catch (FileSystemException fasterOrNoLinks) {
                if (Files.notExists(file)) {
                    Files.move(own, file);
                }
            }
            Files.deleteIfExists(own);
        }
        return UUID.nameUUIDFromBytes(SmallFile.bytes(file, 100)).toString().substring(0, 13);
    }
}
