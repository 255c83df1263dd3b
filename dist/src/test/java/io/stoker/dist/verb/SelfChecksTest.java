package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.chaos.CommandKinds;
import io.stoker.dist.Shell;
import io.stoker.dist.cluster.LiveProcess;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    void doctorAsksForTestToolsOnlyInACheckout() throws Exception {
        Shell shell = new Shell(folder).property("stoker.home", folder.toString());
        assertThat(shell.run("doctor").out()).doesNotContain("promtool", "chromium", "mvn");

        Files.createFile(folder.resolve("pom.xml"));

        assertThat(shell.run("doctor").out()).contains("promtool", "chromium", "mvn");
    }

    @Test
    @Slow
    void aTrialIsReplayedByItsSeedAndHasOneDigestInTwoJvms() throws Exception {
        Process other =
                new ProcessBuilder(LiveProcess.java(List.of("chaos", "--seed", "3")))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        Shell.Ran ran = new Shell(folder).run("chaos", "--seed", "3");

        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("trial 3", "no violation; state ");
        assertThat(other.getInputStream()).hasContent(ran.out());
    }

    @Test
    void aTracedTrialIsAScriptThatRunsTheSameWay() throws Exception {
        Shell.Ran traced = new Shell(folder).run("chaos", "--seed", "1", "--trace");
        Path script = Files.writeString(folder.resolve("trial.yaml"), traced.out());

        Shell.Ran again = new Shell(folder).run("chaos", "--script", script.toString());

        assertThat(again.out()).contains("no violation");
        assertThat(traced.out()).contains("GangPlaced").endsWith(again.out());
    }

    @Test
    void trialsCountTheKindsOfCommands() {
        assertThat(new Shell(folder).run("chaos", "--seeds", "1..1", "-o", "jsonl").out())
                .containsPattern(
                        "\"commands\":\\{\"made\":[1-9]\\d,\"known\":"
                                + CommandKinds.known().size());
    }

    @Test
    void seedsInTheWrongOrderAreRefused() {
        Shell.Ran ran = new Shell(folder).run("chaos", "--seeds", "9..1");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("--seeds", "9..1", "1..100");
    }
}
