package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The launcher's default heap, on made-up files of the kernel.
class DefaultHeapTest {

    @ParameterizedTest
    @CsvSource({
        "2, 0::/, memory.max, max, 1024m",
        "32, 0::/a/b, a/b/memory.max, max, 8192m",
        "2048, 0::/, unrelated, 1, 16384m",
        "32, 0::/a/b, a/memory.max, 8589934592, 2048m",
        "32, 0::/, memory.max, 536870912, 1024m",
        "32, 4:memory:/docker/x, memory/memory.limit_in_bytes, 8589934592, 2048m",
        "32, 4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, 8192m"
    })
    void isAQuarterOfTheLowestLimit(
            long machineGib,
            String group,
            String file,
            String limit,
            String heap,
            @TempDir Path root)
            throws IOException {
        for (String folder : List.of("self", "a/b", "memory")) {
            Files.createDirectories(root.resolve(folder));
        }
        Files.writeString(root.resolve("meminfo"), "MemTotal:   " + (machineGib << 20) + " kB\n");
        Files.writeString(root.resolve("self/cgroup"), "1:cpu:/\n" + group + "\n");
        Files.writeString(root.resolve(file), limit + "\n");
        String script = "eval \"$(sed -n '/^size_heap/,/^}/p' \"$0\")\"; size_heap . .; echo $heap";
        Process bash =
                new ProcessBuilder(
                                "bash",
                                "-uc",
                                script,
                                Tidy.repository().resolve("stoker").toString())
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .start();
        assertThat(bash.getInputStream()).hasContent(heap);
    }
}
