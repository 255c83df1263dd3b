package io.stoker.dist.assembly;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The addresses of the controllers that an agent or a gateway has learned, kept for its next
/// start. They are dropped when its setting names others, which may be another cluster's.
///
/// @param configured the setting's text; empty if nobody set it
record AddressFile(Path file, String configured) {
    private static final Logger LOG = LoggerFactory.getLogger(AddressFile.class);
    private static final int MAX_BYTES = 1 << 16;

    List<String> read() {
        try {
            List<String> lines = SmallFile.text(file, MAX_BYTES).lines().toList();
            return lines.isEmpty() || !configured.isEmpty() && !configured.equals(lines.getFirst())
                    ? List.of()
                    : lines.subList(1, lines.size());
        } catch (IOException none) {
            return List.of();
        }
    }

    void write(List<String> addresses) {
        if (!Set.copyOf(addresses).equals(Set.copyOf(read()))) {
            try {
                Files.createDirectories(file.resolveSibling(""));
                AtomicFile.of(file)
                        .writeDurably(configured + "\n" + String.join("\n", addresses) + "\n");
            } catch (IOException failed) {
                LOG.warn("the controllers' addresses cannot be stored: {}", failed.toString());
            }
        }
    }
}
