package io.stoker.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.TestWaits;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProcessMemoryTest {
    @Test
    void givesUpOnAProcessThatHangsUntilItAnswersAgain() {
        var memory = new ProcessMemory();
        var kernel = new CompletableFuture<String>();

        assertThat(memory.read(7, kernel::join)).isEmpty();
        assertThat(memory.read(7, () -> "not asked")).isEmpty();
        assertThat(memory.arguments(ProcessHandle.current().pid()).getFirst()).endsWith("java");
        kernel.complete("late");

        TestWaits.await().until(() -> memory.read(7, () -> "back").isPresent());
    }
}
