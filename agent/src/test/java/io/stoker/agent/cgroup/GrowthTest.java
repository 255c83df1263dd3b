package io.stoker.agent.cgroup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrowthTest {
    @TempDir Path directory;

    @Test
    void raisesTheKernelsLimitsOnceAndNeverLowersThem() throws IOException {
        Cgroups cgroups =
                Cgroups.choose(
                        new Cgroups.Places(
                                Path.of("/sys/fs/cgroup"),
                                Path.of("/dev/null"),
                                "stoker-" + directory.getFileName()));
        try {
            assumeTrue(cgroups.isolation().memory() && cgroups.isolation().cpu());
            cgroups.create("limited", Limits.of(250, 48));
            Cell adopted = cgroups.find("limited");
            Cell unlimited = cgroups.create("unlimited", Limits.NONE);
            assertThat(Growth.memory(adopted, 96)).isTrue();
            assertThat(Growth.cpu(adopted, 500)).isTrue();
            for (Cell cell : List.of(adopted, unlimited)) {
                assertThat(
                                List.of(
                                        Growth.memory(cell, 64),
                                        Growth.memory(cell, 96),
                                        Growth.cpu(cell, 0),
                                        Growth.cpu(cell, 500)))
                        .containsOnly(false);
            }
        } finally {
            cgroups.removeParents();
        }
    }

    @Test
    void keepsThePeriodOfVersion2() throws IOException {
        Path cpu = Files.writeString(directory.resolve("cpu.max"), "25000 100000\n");
        Path memory = Files.writeString(directory.resolve("memory.max"), "1048576\n");
        Cell cell = new Cell(List.of(directory), Optional.empty(), "");
        Growth.cpu(cell, 2_000);
        Growth.memory(cell, 2);
        assertThat(cpu).hasContent("200000 100000");
        assertThat(memory).hasContent("2097152");
    }
}
