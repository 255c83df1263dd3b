package io.stoker.agent.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonPackageTest {
    @Test
    void installsEveryModule(@TempDir Path tools) throws IOException {
        PythonPackage.install(tools);

        assertThat(modules(tools.resolve("site-packages/.bundled/stoker")))
                .isEqualTo(modules(Path.of("../python/stoker")));
    }

    private static List<Path> modules(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".py"))
                    .map(folder::relativize)
                    .sorted()
                    .toList();
        }
    }
}
