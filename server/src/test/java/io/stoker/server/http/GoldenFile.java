package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Compares lines with a file in `src/test/resources/golden`. `-Dstoker.golden.write=true` writes
/// the file instead; review the difference before you commit it.
final class GoldenFile {
    private GoldenFile() {}

    static void assertMatches(String name, List<String> actual) throws IOException {
        Path file = Path.of("src/test/resources/golden", name);
        if (Boolean.getBoolean("stoker.golden.write")) {
            Files.write(file, actual);
        }
        List<String> expected = Files.readAllLines(file);
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
            if (!expected.get(i).equals(actual.get(i)) && differences.size() < 10) {
                differences.add(
                        "%s:%d%n- %s%n+ %s%n"
                                .formatted(name, i + 1, expected.get(i), actual.get(i)));
            }
        }
        assertThat(differences).isEmpty();
        assertThat(actual.size()).as("lines of %s", name).isEqualTo(expected.size());
    }
}
