package io.stoker.protocol.files;

import io.stoker.model.edge.NodePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Names a node's files on a user's machine, whose file system may forbid a name, or take two that
/// differ in case or Unicode form for the same.
final class LocalNames {
    /// The folded names in the current folder and those above it; an archive is depth first.
    private final Map<Path, Set<String>> used = new HashMap<>();

    private int collisions;

    /// {@return a name that replaces no earlier entry of the archive}
    String choose(Path folder, String name) throws IOException {
        used.keySet().removeIf(other -> !folder.startsWith(other));
        Set<String> taken = used.computeIfAbsent(folder, _ -> new HashSet<>());
        String legal = NodePaths.localName(folder, name);
        String chosen = legal;
        while (!taken.add(fold(chosen)) && ignoresCase(folder)) {
            collisions++;
            chosen = legal + "~" + collisions;
        }
        return chosen;
    }

    private static String fold(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFD).toUpperCase(Locale.ROOT);
    }

    private static boolean ignoresCase(Path folder) throws IOException {
        Path probe = Files.createTempFile(folder, ".stoker-", "");
        try {
            return Files.exists(folder.resolve(fold(String.valueOf(probe.getFileName()))));
        } finally {
            Files.delete(probe);
        }
    }
}
