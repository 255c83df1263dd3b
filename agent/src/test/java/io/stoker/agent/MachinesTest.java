package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.gpu.GpuDevice;
import io.stoker.agent.gpu.GpuReading;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.testing.machine.TestMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What an agent offers on each kind of machine.
class MachinesTest extends OnMachines {
    private static final String KFD = "sys/class/kfd/kfd/topology/nodes/";
    private static final String SECOND_CARD = "sys/class/drm/renderD136/device/";

    private NodeSpec sound() throws IOException {
        NodeSpec first = start().spec();
        assertThat(node.after(12).spec()).isEqualTo(first);
        assertThat(node.findings()).isEmpty();
        assertThat(node.faults).isEmpty();
        assertThat(node.problem() + node.notReady()).isEmpty();
        return first;
    }

    @Test
    void anHgxIsOneIslandOnTwoNumaNodes() throws Exception {
        machine = TestMachine.hgxH100(directory);
        NodeSpec spec = sound();
        assertThat(spec.gpus()).hasSize(8).extracting(GpuSpec::exactType).containsOnly("H100-SXM");
        assertThat(spec.islands()).isEmpty();
        assertThat(spec.rack()).isEmpty();
        assertThat(NodeHardware.numaMasks(spec)).containsExactly(0x0fL, 0xf0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x86_64 Kernel Module", "Open Kernel Module for x86_64"})
    void selectorsFindTheDriversVersion(String module) throws Exception {
        machine = TestMachine.hgxH100(directory);
        machine.write(
                "proc/driver/nvidia/version",
                "NVRM version: NVIDIA UNIX %s  580.65.06  Release Build\nGCC version:  gcc version 13.3.0\n"
                        .formatted(module));
        NodeSpec spec = sound();
        assertThat(List.of("driver=580.65.06", "driver-major=570|driver-major=580"))
                .allMatch(text -> NodeSelector.parse(text).matches(spec));
        assertThat(NodeSelector.parse("driver-major=570").matches(spec)).isFalse();
    }

    @Test
    void aCpuNodeOffersItsCoresAndNoGpu() throws Exception {
        machine = TestMachine.cpuNode(directory);
        assertThat(sound())
                .extracting(NodeSpec::gpus, NodeSpec::cpuMilli, NodeSpec::memoryMib)
                .containsExactly(List.of(), 192_000, 1_536L << 10);
    }

    @Test
    void aGb200TrayNamesItsDomainAndLeavesOutTheMemoryOfGpus() throws Exception {
        machine = TestMachine.gb200Tray(directory, 32_766);
        NodeSpec spec = sound();
        assertThat(spec.memoryMib()).isEqualTo(960L << 10);
        assertThat(node.label(NodeHardware.NVLINK_DOMAIN))
                .isEqualTo("00000000-0000-0000-0000-000000000007.32766")
                .isEqualTo(spec.rack());
        assertThat(say("fabricV -1 0 2").spec().rack()).isEqualTo(spec.rack());
        assertThat(say("fabricV -1 0 3 0 0 1 7 5").spec().rack()).endsWith(".5");
    }

    @Test
    void aGpuWithoutMemoryOfItsOwnHasTheMachines() throws Exception {
        machine = TestMachine.workstation(directory);
        assertThat(start("memory2 -1 3 0", "memory -1 3 0").spec().gpus())
                .extracting(GpuSpec::memoryMib)
                .containsOnly(128L << 10);
    }

    @Test
    void islandsFollowTheBridges() throws Exception {
        machine = TestMachine.workstation(directory);
        assertThat(sound().islands()).containsExactly(1L, 2L, 4L);
        machine.driver()
                .say(
                        "count -1 0 5",
                        "maxLinks -1 0 4",
                        "links 4 0 0",
                        "peers -1 0 5",
                        "peers 1 0 10",
                        "peers 3 0 10");
        assertThat(sound().islands()).containsExactly(5L, 10L, 16L);
        machine.driver()
                .say(
                        "peers -1 13 0",
                        "linkEnd 0 0 155",
                        "linkEnd 1 0 154",
                        "linkEnd 2 0 157",
                        "linkEnd 3 0 156");
        assertThat(sound().islands()).containsExactly(3L, 12L, 16L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "t400", "GPU-0"})
    void anExcludedCardIsNotOfferedAlsoIfItWasBefore(String name) throws Exception {
        machine = TestMachine.workstation(directory);
        start();
        excluded = List.of(name);
        assertThat(sound().gpus()).extracting(GpuSpec::uuid).containsExactly("GPU-1", "GPU-2");
        assertThat(node.watch.last().inventory().excluded())
                .extracting(GpuDevice::minor)
                .containsExactly(0);
        excluded = List.of("T4000");
        assertThat(start().findings()).singleElement().asString().contains("'T4000' names no GPU");
    }

    @Test
    void slicesAreOfferedWhenTheyAreMade() throws Exception {
        machine = TestMachine.a100WithMig(directory);
        assertThat(start().notReady()).isEqualTo("no-mig-slices:0");
        machine.makeSlices();
        assertThat(node.after(4).spec().gpus().getFirst().slices()).hasSize(2);
        assertThat(node.notReady()).isEmpty();
        assertThat(say("mig 0 0 0").spec().gpus()).noneMatch(GpuSpec::mig);
    }

    @Test
    void amdGpusAreFoundAndRead() throws Exception {
        machine = TestMachine.mi300x(directory, 1);
        NodeSpec spec = sound();
        assertThat(spec.gpus())
                .hasSize(8)
                .last()
                .isEqualTo(new GpuSpec("GPU-e000000000000007", "MI300X", 192 << 10, false));
        assertThat(spec.islands()).isEmpty();
        assertThat(NodeHardware.numaMasks(spec)).containsExactly(0x0fL, 0xf0L);
        assertThat(node.watch.last().readings().get(1))
                .isEqualTo(new GpuReading(1, true, 0.25, 282L << 20, 41, 136, -1, 0, 0));
    }

    @Test
    void partitionsOfAmdGpusComeAndGo() throws Exception {
        machine = TestMachine.mi300x(directory, 8);
        assertThat(sound().gpus())
                .hasSize(64)
                .doesNotHaveDuplicates()
                .allMatch(
                        gpu -> gpu.memoryMib() == 24 << 10 && gpu.exactType().equals("MI300X-CPX"));
        Files.move(machine.root(), directory.resolve("before"));
        machine = TestMachine.mi300x(directory, 1);
        assertThat(node.after(4).spec().gpus()).hasSize(8);
        assertThat(node.faults).isEmpty();
    }

    @Test
    void memoryErrorsOfAnAmdGpuAreFaults() throws Exception {
        machine = TestMachine.mi300x(directory, 1);
        start();
        machine.write(SECOND_CARD + "ras/umc_err_count", "ue: 2\nce: 0");
        assertThat(node.after(8).faults).containsExactly("1 2 uncorrectable memory errors");
        machine.write(SECOND_CARD + "ras/gpu_vram_bad_pages", "0x00000001 : 0x00001000 : F");
        assertThat(start().faults)
                .containsExactly("1 a bad memory page could not be retired; replace the GPU");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                KFD + "3/properties",
                KFD + "0/properties",
                KFD + "3/mem_banks/0/properties",
                SECOND_CARD + "ras/umc_err_count",
                SECOND_CARD + "mem_info_vram_total",
                SECOND_CARD + "product_name"
            })
    void aFileThatIsCutAnywhereIsNoFaultAndChangesNoGpu(String name) throws Exception {
        machine = TestMachine.mi300x(directory, 1);
        NodeSpec first = start().spec();
        Path file = machine.root().resolve(name);
        String whole = Files.readString(file);
        for (int length = 0; length < whole.length(); length += 1 + whole.length() / 25) {
            Files.writeString(file, whole.substring(0, length));
            assertThat(node.after(4).spec().gpus()).as("%d bytes", length).isEqualTo(first.gpus());
            assertThat(node.faults).isEmpty();
            if (!node.notReady().isEmpty()) {
                assertThat(node.findings()).anyMatch(one -> one.endsWith(name));
            }
        }
        Files.writeString(file, whole);
        assertThat(node.after(4).spec()).isEqualTo(first);
    }

    @Test
    void anAmdDriverThatComesLateOrGoesAwayIsNoFault() throws Exception {
        machine = TestMachine.mi300x(directory, 1);
        Path kfd = machine.root().resolve("sys/class/kfd");
        Path away = Files.move(kfd, directory.resolve("away"));
        assertThat(start().problem()).contains("amdgpu", "GPUs on the PCI bus: 8");
        Files.move(away, kfd);
        assertThat(node.after(4).spec().gpus()).hasSize(8);
        Files.move(kfd, away);
        assertThat(NodeHardware.notReady(node.after(8).spec())).isEqualTo(0xff);
        assertThat(node.faults).isEmpty();
    }
}
