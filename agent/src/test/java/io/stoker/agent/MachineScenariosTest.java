package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.feature.NodeHardware;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.reason.NotReady;
import io.stoker.testing.Slow;
import io.stoker.testing.machine.TestMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Boot, a late driver, resets and lost links on an HGX H100.
@Slow
class MachineScenariosTest extends OnMachines {
    private static final String ALL = ":0+1+2+3+4+5+6+7";
    private static final String PORT = "sys/class/infiniband/mlx5_4/ports/1/";

    @BeforeEach
    void build() throws Exception {
        machine = TestMachine.hgxH100(directory);
    }

    @Test
    void aFirstBootWaitsForTheLibraryTheModuleAndTheFabric() throws Exception {
        Path library = Path.of(machine.driver().library());
        Path away = Files.move(library, directory.resolve("away"));
        assertThat(start().problem()).contains("cannot be loaded", "GPUs on the PCI bus: 8");
        Files.move(away, library);
        assertThat(say("init -1 9 0").problem()).contains("the kernel module is not loaded");
        assertThat(say("init -1 0 0", "fabricV -1 0 2", "links -1 0 0").notReady())
                .isEqualTo("fabric" + ALL);
        assertThat(node.spec().islands()).isEmpty();
        machine.driver().say("fabricV -1 0 3", "links -1 0 18");
        assertThat(node.after(1).notReady() + node.problem()).isEmpty();
        assertThat(node.findings()).isEmpty();
        assertThat(node.faults).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "fabricV 1 0 1|fabric:1|not registered",
                "fabricV 1 0 9|fabric:1|unknown state 9",
                "fabricV 1 0 3 999|fabric:1|failed",
                "fabricV 1 0 3 0 0x4aa 2|fabric:1|no partition",
                "fabricV 1 0 3 0 0xfaa|fabric:1|unknown cause 15",
                "fabricV 1 0 3 0 0x21aa|fabric:1|assigned no partition",
                "fabricV 1 0 3 0 0 2|fabric:1|unhealthy",
                "fabricV 1 0 3 0 0 200|fabric:1|summary 200",
                "fabricV 1 0 3 0 0 3|''|limited",
                "fabricV 1 0 3 0 0x41aa 1|''|0x41aa",
                "fabricV 1 0 3 0 3|''|0x3",
                "fabricV 1 999 0|driver:1|fails to report",
                "computeMode 1 0 2|compute-mode:1|mode 2",
                "computeMode 1 0 7|compute-mode:1|mode 7",
                "recovery 1 0 9|fault:1|action 9",
                "used 1 0 79000|foreign-process:1|memory is full",
                "links 1 0 0|''|0 of 18",
                "lanes 1 0 8|''|x8"
            })
    void eachVerdictShowsInTheFirstDescriptionAndEndsByItself(
            String answer, String notReady, String finding) throws Exception {
        assertThat(start(answer).notReady()).isEqualTo(notReady);
        assertThat(node.findings()).singleElement().asString().startsWith("1 ").contains(finding);
        assertThat(
                        say(
                                        "fabricV 1 0 3",
                                        "computeMode 1 0 0",
                                        "recovery 1 0 0",
                                        "used 1 0 0",
                                        "links 1 0 18",
                                        "lanes 1 0 16")
                                .notReady())
                .isEmpty();
        assertThat(node.findings()).isEmpty();
        assertThat(node.faults).isEmpty();
    }

    @Test
    void anOlderDriverGivesTheSecondVersionOfTheFabricsState() throws Exception {
        assertThat(start("fabricVersion -1 0 2", "fabricV 2 0 3 0 0x4aa").notReady())
                .isEqualTo("fabric:2");
    }

    @Test
    void switchesWithoutAFabricStateNeedTheDaemon() throws Exception {
        assertThat(start("fabricV -1 0 0").notReady()).isEqualTo("fabric" + ALL);
        machine.write("proc/812/comm", "nv-fabricmanage");
        assertThat(node.after(4).notReady()).isEmpty();
    }

    @Test
    void onlyAForeignProcessThatLeavesNoRoomBlocksAGpu() throws Exception {
        start().idle = false;
        long parent = ProcessHandle.current().parent().orElseThrow().pid();
        say(
                "process -1 0 " + parent,
                "process 0 0 " + ProcessHandle.current().pid(),
                "used 0 0 79000",
                "used 1 0 79000",
                "used 2 0 3000",
                "computeMode 3 0 3");
        assertThat(node.notReady()).isEqualTo("foreign-process:1+3");
        assertThat(node.label(NodeHardware.EXCLUSIVE)).isEqualTo("true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"all -1 9 0", "all -1 999 0", "count -1 18 0", "count -1 0 0"})
    void aDriverThatGoesAwayEndsNoJob(String answer) throws Exception {
        NodeSpec first = start().spec();
        assertThat(say(answer).spec())
                .isEqualTo(NodeHardware.withNotReady(first, NotReady.DRIVER, 0xff));
        assertThat(node.problem()).startsWith("NVIDIA's driver");
        assertThat(say("all -1 0 0", "count -1 0 8").spec()).isEqualTo(first);
        assertThat(node.faults).isEmpty();
    }

    @Test
    void aDriverThatHangsTakesNoWorkAndLaterDrainsTheNode() throws Exception {
        start();
        machine.driver().say("hang -1 0 1");
        Thread sampler = Thread.ofPlatform().start(() -> node.after(1));
        try {
            TestWaits.await()
                    .until(() ->
                            now.addAndGet(5_000) > 0 && node.watch.last().findings().size() == 8);
            assertThat(node.problem()).isEmpty();
            now.addAndGet(60_000);
            assertThat(node.problem()).contains("has hung");
        } finally {
            machine.driver().say("hang -1 0 0");
            sampler.join();
        }
        assertThat(node.problem() + node.notReady()).isEmpty();
    }

    @Test
    void missingGpusAreFoundByThePciBusOrTheExpectedCount() throws Exception {
        assertThat(start("count -1 0 7").problem())
                .contains("the PCI bus has 8 GPUs", "without 0000:a1:00.0");
        Files.createSymbolicLink(
                machine.root().resolve("sys/bus/pci/devices/0000:a1:00.0/driver"),
                Path.of("../../drivers/vfio-pci"));
        assertThat(node.after(4).problem()).isEmpty();
        expectedGpus = OptionalInt.of(8);
        assertThat(start().problem()).startsWith("expectedGpus is 8, and the driver lists 7");
        assertThat(say("count -1 0 8").problem()).isEmpty();
    }

    @Test
    void aRestartForgetsNoLostLinkOrPort() throws Exception {
        start("maxLinks -1 0 36");
        machine.port("mlx5_4", false);
        assertThat(start("links -1 0 32").label(NodeHardware.PORTS_DOWN)).isEqualTo("1");
        assertThat(node.findings())
                .contains(
                        "7 32 of 36 NVLinks are up",
                        "-1 port mlx5_4/1 is DOWN (physical state 2: Polling)");
        machine.port("mlx5_4", true);
        assertThat(node.after(3).label(NodeHardware.PORTS_DOWN)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "rate,100 Gb/sec (1X NDR),1,100 of 400",
        "state,2: INIT,1,is INIT",
        "state,4: AC,1,unknown state",
        "counters/symbol_error,9,'',has risen"
    })
    void aPortIsJudgedByItsPast(String file, String text, String down, String finding)
            throws Exception {
        start();
        machine.write(PORT + file, text);
        assertThat(node.after(3).label(NodeHardware.PORTS_DOWN)).isEqualTo(down);
        assertThat(node.findings().getFirst()).contains("mlx5_4/1", finding);
    }

    @Test
    void aPortThatNeverWorkedIsFoundByItsPeersOrTheExpectedCount() throws Exception {
        machine.port("mlx5_9", false);
        machine.write(PORT + "rate", "100 Gb/sec (1X NDR)");
        expectedPorts = OptionalInt.of(8);
        assertThat(start().label(NodeHardware.PORTS_DOWN)).isEqualTo("1");
        assertThat(node.findings()).anyMatch(one -> one.endsWith("slower than all its peers"));
    }

    @Test
    void aResetByHandWorksOnlyOnADrainedIdleNode() throws Exception {
        long faultAt = start("recovery 1 0 1").now.get();
        assertThat(machine.driver().reset()).isFalse();
        node.drained = true;
        node.idle = false;
        node.after(1);
        assertThat(machine.driver().reset()).isFalse();
        node.idle = true;
        assertThat(say("all 2 15 0").resetSince(1, faultAt)).isFalse();
        assertThat(machine.driver().reset()).isTrue();
        assertThat(say("all 2 0 0").resetSince(1, faultAt)).isTrue();
        assertThat(node.faults).containsExactly("1 the driver asks for a reset of the GPU");
        node.drained = false;
        assertThat(say("event 3 8 79").faults).last().asString().startsWith("3 Xid 79");
    }

    @Test
    void aResetWhileNoAgentRunsCountsAndAMissingDriverDoesNot() throws Exception {
        long faultAt = start("recovery 1 0 1").now.get();
        assertThat(start("init -1 9 0").resetSince(1, faultAt)).isFalse();
        stop();
        assertThat(machine.driver().reset()).isTrue();
        assertThat(start("init -1 0 0").resetSince(1, faultAt)).isTrue();
        assertThat(start().resetSince(1, faultAt)).isTrue();
        assertThat(node.resetSince(2, faultAt)).isFalse();
        machine.reboot();
        assertThat(start().resetSince(2, faultAt)).isTrue();
    }

    @Test
    void theSitesCommandRunsOnceForEachDrain() throws Exception {
        Path calls = directory.resolve("calls");
        resetCommand =
                "echo $STOKER_GPU_UUIDS >>%1$s; test $(wc -l <%1$s) = 2 || { echo private; exit 7; }; "
                                .formatted(calls)
                        + machine.driver().resetCommand();
        long faultAt = start("recovery 1 0 1", "event 4 8 119").now.get();
        assertThat(node.after(3).problem()).startsWith("gpuReset runs when the node is idle");
        assertThat(calls).doesNotExist();
        node.drained = true;
        assertThat(node.after(40).problem()).isEmpty();
        assertThat(node.findings())
                .contains("-1 gpuReset failed with exit code 7; its output is in the agent's log");
        assertThat(node.resetSince(4, faultAt)).isFalse();
        node.drained = false;
        node.after(1).drained = true;
        assertThat(node.after(40).findings()).isEmpty();
        assertThat(node.resetSince(1, faultAt) && node.resetSince(4, faultAt)).isTrue();
        assertThat(Files.readAllLines(calls)).containsExactly("GPU-1,GPU-4", "GPU-1,GPU-4");
    }
}
