package io.stoker.agent.device;

import io.stoker.agent.container.Container;
import io.stoker.agent.container.ContainerEdits;
import io.stoker.agent.gpu.DeviceNodes;
import io.stoker.model.Allocation;
import io.stoker.model.GpuRequest;
import io.stoker.model.GpuSpec;
import io.stoker.model.Isolation;
import io.stoker.model.MigDevice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides which of the node's devices and driver files a worker's container gets.
///
/// @param gpus this node's GPUs, by index
/// @param migInstances the ids of GPU instances, by the UUIDs of their slices
/// @param mpsFolder where the MPS daemon has its pipes. It is the node's setting, never the job's
public record ContainerDevices(
        DriverFiles files, List<GpuSpec> gpus, Map<String, Long> migInstances, String mpsFolder) {
    /// The variable that tells programs where the MPS daemon is.
    public static final String MPS_VARIABLE = "CUDA_MPS_PIPE_DIRECTORY";

    /// For a node without real GPUs.
    public static final ContainerDevices NO_GPUS =
            new ContainerDevices(
                    new DriverFiles(Path.of("/")), List.of(), Map.of(), "/tmp/nvidia-mps");

    /// Not below `/tmp`, which belongs to the job's user.
    private static final Path MPS_INSIDE = Path.of("/run/nvidia-mps");

    /// {@return the device files and PCI addresses of the GPUs, as the driver lists them now}
    public DeviceNodes nodes() {
        return DeviceNodes.of(files.onNode("/proc/driver/nvidia/gpus"), gpus);
    }

    /// {@return what a worker with this allocation gets}
    public ContainerEdits of(Allocation holds) throws IOException {
        List<Optional<Integer>> minors = nodes().minors();
        List<CdiSpecs.Wanted> wanted = new ArrayList<>();
        List<ContainerEdits.Device> own = new ArrayList<>();
        List<String> visible = new ArrayList<>();
        boolean mps = false;
        for (int i = 0; i < gpus.size(); i++) {
            if ((holds.gpuMask() >>> i & 1) == 0 || minors.get(i).isEmpty()) {
                continue;
            }
            GpuSpec gpu = gpus.get(i);
            int minor = minors.get(i).get();
            own.addAll(files.devices("dev", "nvidia" + minor, true));
            Optional<String> slice =
                    gpu.slices().stream()
                            .filter(one -> one.slices() == holds.migSlices())
                            .map(MigDevice::uuid)
                            .findFirst();
            if (slice.isPresent()) {
                own.addAll(
                        files.migCapabilities(minor, migInstances.getOrDefault(slice.get(), -1L)));
            }
            wanted.add(
                    new CdiSpecs.Wanted(
                            slice.orElse(gpu.uuid()),
                            slice.isPresent() ? "" : "/dev/nvidia" + minor));
            visible.add(slice.orElse(Integer.toString(visible.size())));
            mps |= gpu.sharing() == Isolation.MEMORY && holds.milliEach() < GpuRequest.WHOLE_MILLI;
        }
        ContainerEdits edits = wanted.isEmpty() ? ContainerEdits.empty() : gpuEdits(wanted, own);
        if (!wanted.isEmpty()) {
            edits.environment().put("CUDA_VISIBLE_DEVICES", String.join(",", visible));
        }
        if (mps && Files.isDirectory(files.onNode(mpsFolder))) {
            edits.mounts().add(new Container.Mount(files.onNode(mpsFolder), MPS_INSIDE, true));
            edits.environment().put(MPS_VARIABLE, MPS_INSIDE.toString());
        }
        files.devices("dev/infiniband", "{uverbs*,rdma_cm}", false).forEach(edits::add);
        return edits;
    }

    /// {@return the driver's files for a container that sees the node's `/dev`}
    public List<Container.Mount> driverMounts() throws IOException {
        ContainerEdits edits = ContainerEdits.empty();
        if (gpus.stream().anyMatch(gpu -> !gpu.virtual())) {
            files.addTo(edits);
            edits.mounts()
                    .add(new Container.Mount(files.onNode(mpsFolder), Path.of(mpsFolder), true));
        }
        return edits.mounts();
    }

    private ContainerEdits gpuEdits(List<CdiSpecs.Wanted> wanted, List<ContainerEdits.Device> own)
            throws IOException {
        Optional<ContainerEdits> specified = new CdiSpecs(files).edits(wanted);
        ContainerEdits edits = specified.orElseGet(ContainerEdits::empty);
        if (specified.isEmpty()) {
            own.forEach(edits::add);
            files.addTo(edits);
        }
        files.devices("dev/nvidia-caps-imex-channels", "channel*", false).forEach(edits::add);
        files.devices("dev", "{gdrdrv,nvidia-fs*}", false).forEach(edits::add);
        return edits;
    }
}
