package io.stoker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The verbs that need no cluster to say how things stand.
class SelfChecksTest {

    @TempDir Path folder;

    @Test
    void doctorSaysWhatThisHostIsolates() {
        Shell.Ran ran = new Shell(folder).run("doctor");

        assertThat(ran.out()).as(ran.err()).contains("cgroups", "containers");
    }

    @Test
    void aTrialIsReplayedByItsSeed() {
        Shell.Ran ran = new Shell(folder).run("chaos", "--seed", "3");

        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("trial 3", "no violation");
    }

    @Test
    void seedsInTheWrongOrderAreRefused() {
        Shell.Ran ran = new Shell(folder).run("chaos", "--seeds", "9..1");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("--seeds", "9..1", "1..100");
    }
}
