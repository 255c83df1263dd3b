package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProcessTimeoutTest {

    @Test
    void theTimeoutEndsAReadThatAChildKeepsOpen() throws Exception {
        var hangs = new ProcessBuilder("sh", "-c", "sleep 3600; echo late");

        Process process = ProcessTimeout.start(hangs, Duration.ofSeconds(1));

        assertThat(process.getInputStream().readAllBytes()).isEmpty();
        assertThat(process.waitFor()).isEqualTo(137);
    }

    @Test
    void aProgramThatEndsInTimeKeepsItsOutput() throws Exception {
        Process process =
                ProcessTimeout.start(new ProcessBuilder("echo", "done"), Duration.ofHours(1));

        assertThat(process.waitFor()).isZero();
        assertThat(process.inputReader().readLine()).isEqualTo("done");
    }
}
