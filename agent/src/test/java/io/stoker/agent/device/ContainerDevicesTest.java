package io.stoker.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.container.ContainerEdits;
import io.stoker.agent.gpu.GpuInventory;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.MigDevice;
import io.stoker.model.capacity.NamedResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node made of plain files. Its GPU 0 is `/dev/nvidia3` and under MPS; GPU 1 has two MIG slices.
class ContainerDevicesTest {
    private static final MigDevice SLICE = new MigDevice("MIG-b", "3g.40gb", 4);
    private static final String SPEC =
            """
            {"kind": "nvidia.com/gpu",
             "containerEdits": {"mounts": [{"hostPath": "%s", "containerPath": "/lib/libcuda.so.1", "options": ["ro"]}]},
             "devices": [
              {"name": "all", "containerEdits": {"deviceNodes": [{"path": "/dev/nvidia0"}, {"path": "/dev/nvidia3"}]}},
              {"name": "0", "containerEdits": {"deviceNodes": [{"path": "/dev/nvidia0"}]}},
              {"name": "1", "containerEdits": {"deviceNodes": [{"path": "/dev/nvidia3"}], "env": ["FROM=cdi"]}}]}
            """;

    @TempDir Path root;

    private void file(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }

    @BeforeEach
    void makeNode() throws IOException {

        file(
                "proc/driver/nvidia-caps/mig-minors",
                "config 1\ngpu0/gi1/access 12\ngpu0/gi1/ci0/access 13\ngpu0/gi11/access 102\n");
        for (String path :
                List.of(
                        "dev/nvidia0",
                        "dev/nvidia3",
                        "dev/nvidiactl",
                        "dev/nvidia-caps/nvidia-cap1",
                        "dev/nvidia-caps/nvidia-cap12",
                        "dev/nvidia-caps/nvidia-cap13",
                        "dev/nvidia-caps/nvidia-cap102",
                        "usr/lib64/libcuda.so.1",
                        "usr/lib64/libcudart.so.12",
                        "usr/bin/nvidia-smi",
                        "site/control",
                        "dev/kfd",
                        "dev/dri/renderD128",
                        "dev/dri/renderD136")) {
            file(path, "");
        }
    }

    private ContainerEdits edits(long mask, int milli, int slices) throws IOException {
        List<GpuSpec> gpus =
                List.of(
                        new GpuSpec("GPU-0", "H100", 81_920, false).withSharing(Isolation.MEMORY),
                        new GpuSpec(
                                "GPU-1",
                                "H100",
                                81_920,
                                false,
                                Isolation.HARDWARE,
                                List.of(new MigDevice("MIG-a", "3g.40gb", 0), SLICE),
                                ""));
        var inventory =
                new GpuInventory(
                        List.of(
                                TestNode.gpu(gpus.get(0), 0, 3),
                                TestNode.gpu(gpus.get(1), 1, 0),
                                TestNode.gpu(new GpuSpec("GPU-2", "MI300X", 1, false), 0, 136)),
                        List.of(),
                        Map.of("MIG-a", 11L, "MIG-b", 1L),
                        List.of(),
                        "");
        var worker =
                new WorkerGpus(
                        new GpuFiles(new DriverFiles(root), inventory),
                        new Allocation(
                                0, 0, mask, milli, 0, 0, 0, 0, slices, 0, NamedResources.NONE),
                        WorkerGpus.Scope.WORKER,
                        0,
                        List.of(),
                        Optional.of(root.resolve("site")).filter(_ -> milli < 1_000 && slices == 0),
                        true);
        ContainerEdits edits = ContainerDevices.of(worker, Cell.NONE);
        worker.variables().forEach(edits.environment()::putIfAbsent);
        return edits;
    }

    private static List<String> devices(ContainerEdits edits) {
        return edits.devices().stream().map(one -> one.target().getFileName().toString()).toList();
    }

    private static List<String> mounts(ContainerEdits edits) {
        return edits.mounts().stream().map(one -> one.target().getFileName().toString()).toList();
    }

    @Test
    void aSliceGetsItsOwnCapabilitiesAndKeepsItsUuid() throws IOException {
        ContainerEdits edits = edits(0b10, 500, SLICE.slices());

        assertThat(devices(edits))
                .containsExactlyInAnyOrder("nvidia0", "nvidiactl", "nvidia-cap12", "nvidia-cap13");
        assertThat(edits.environment()).containsEntry("CUDA_VISIBLE_DEVICES", "MIG-b");
    }

    @Test
    void anAmdGpuComesWithKfdAndNoDriverFiles() throws IOException {
        assertThat(devices(edits(0b100, 1_000, 0))).containsExactly("renderD136", "kfd");
        assertThat(mounts(edits(0b100, 1_000, 0))).isEmpty();
    }

    @Test
    void theFilesThatNcclsSettingsNameAreMounted() throws IOException {
        file("topo.xml", "");
        file("graph.xml", "");
        file(
                "nccl.conf",
                "NCCL_TOPO_FILE=/gone\nNCCL_GRAPH_FILE\nNCCL_GRAPH_FILE="
                        + root
                        + "/graph.xml\r\n");
        assertThat(
                        new NodeMounts(
                                        List.of(),
                                        Map.of("NCCL_TOPO_FILE", root + "/topo.xml"),
                                        Map.of(),
                                        root.resolve("nccl.conf"))
                                .ncclFiles())
                .containsExactly(root.resolve("topo.xml"), root.resolve("graph.xml"));
    }

    @Test
    void eglAndVulkanFindTheDriver() throws IOException {
        file("usr/lib64/libGLX_nvidia.so.0", "");
        file("usr/share/glvnd/egl_vendor.d/10_nvidia.json", "{}");
        file("usr/share/glvnd/egl_vendor.d/50_mesa.json", "{}");
        file(
                "etc/vulkan/icd.d/nvidia_icd.x86_64.json",
                "{\"ICD\": {\"library_path\": \"/usr/lib64/libGLX_nvidia.so.0\"}}");

        assertThat(edits(0b01, 1_000, 0).mounts())
                .map(one -> one.target().toString())
                .contains(
                        "/usr/share/glvnd/egl_vendor.d/10_nvidia.json",
                        "/etc/vulkan/icd.d/nvidia_icd.x86_64.json",
                        "/usr/lib64/libGLX_nvidia.so.0")
                .noneMatch(path -> path.contains("mesa"));
    }

    @ParameterizedTest
    @CsvSource({"H100, true", "RTX4000, true", "RTX4090, false", "RTX3080-Ti, false"})
    void geForceCardsKeepTheNodesLibrary(String type, boolean forwardCompatible) {
        var gpu = TestNode.gpu(new GpuSpec("GPU-0", type, 1_000, false), 0, 0);
        var gpus = new GpuFiles(new DriverFiles(root), GpuInventory.of(List.of(gpu)));

        assertThat(ContainerDevices.driver(gpus, ContainerEdits.empty()).forwardCompatible())
                .isEqualTo(forwardCompatible);
    }

    @Test
    void onlyAShareReachesTheMpsDaemon() throws IOException {
        assertThat(mounts(edits(0b01, 1_000, 0)))
                .containsExactlyInAnyOrder("libcuda.so", "libcuda.so.1", "nvidia-smi");
        assertThat(mounts(edits(0b01, 500, 0))).contains("nvidia-mps");
        assertThat(edits(0b01, 500, 0).environment())
                .containsEntry(MpsDaemons.VARIABLE, "/run/nvidia-mps");
    }

    @Test
    void aSpecificationWithoutUuidsIsMatchedByDeviceFile() throws IOException {
        file("etc/cdi/nvidia.json", SPEC.formatted("/usr/lib64/libcuda.so.1"));

        ContainerEdits edits = edits(0b01, 1_000, 0);

        assertThat(devices(edits)).containsExactly("nvidia3");
        assertThat(edits.environment()).containsEntry("FROM", "cdi");
    }

    @Test
    void aStaleOrDamagedSpecificationIsPassedOver() throws IOException {
        file("etc/cdi/nvidia.json", SPEC.formatted("/usr/lib64/libcuda.so.535"));
        file("var/run/cdi/nvidia.yaml", "kind: [");

        assertThat(devices(edits(0b01, 1_000, 0)))
                .containsExactlyInAnyOrder("nvidia3", "nvidiactl");
    }
}
