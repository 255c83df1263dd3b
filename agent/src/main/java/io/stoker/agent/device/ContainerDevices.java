package io.stoker.agent.device;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.DeviceLists;
import io.stoker.agent.container.Container;
import io.stoker.agent.container.ContainerEdits;
import io.stoker.agent.container.DriverScript;
import io.stoker.agent.gpu.GpuDevice.Vendor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides which of the node's devices and driver files a worker's container gets.
public final class ContainerDevices {
    /// Not below `/tmp`, which belongs to the job's user.
    private static final Path MPS_INSIDE = Path.of("/run/nvidia-mps");

    /// The types of cards for consumers, such as `RTX4090` but not `RTX4000`.
    private static final String GEFORCE = "(?i)(GTX|TITAN|RTX\\d0[5-9]0).*";

    private ContainerDevices() {}

    public static ContainerEdits of(WorkerGpus worker, Cell cell) throws IOException {
        DriverFiles files = worker.gpus.files();
        ContainerEdits edits = ownGpus(worker);
        existing(files, worker.channels).forEach(edits::add);
        if (worker.scope.opensPeers()) {
            addPeers(worker, cell, edits);
        }
        worker.mps.ifPresent(pipes -> {
            edits.mounts().add(new Container.Mount(pipes, MPS_INSIDE, true));
            edits.environment().put(MpsDaemons.VARIABLE, MPS_INSIDE.toString());
        });
        files.devices("dev/infiniband", "{uverbs*,rdma_cm}", false).forEach(edits::add);
        return edits;
    }

    /// {@return what installs the libraries among a worker's `edits`}
    public static DriverScript driver(WorkerGpus worker, ContainerEdits edits) {
        return driver(worker.gpus, edits);
    }

    /// On cards for consumers, CUDA refuses a library that is newer than the kernel module.
    static DriverScript driver(GpuFiles gpus, ContainerEdits edits) {
        return new DriverScript(
                edits.mounts(),
                gpus.real().stream().noneMatch(gpu -> gpu.spec().type().matches(GEFORCE)));
    }

    private static ContainerEdits ownGpus(WorkerGpus worker) throws IOException {
        DriverFiles files = worker.gpus.files();
        int slices = worker.holds.migSlices();
        List<CdiSpecs.Wanted> nvidia =
                worker.own().stream()
                        .filter(gpu -> gpu.vendor() == Vendor.NVIDIA)
                        .map(gpu ->
                                GpuFiles.slice(gpu, slices)
                                        .map(id -> new CdiSpecs.Wanted(id, ""))
                                        .orElse(
                                                new CdiSpecs.Wanted(
                                                        gpu.spec().uuid(),
                                                        "/dev/nvidia" + gpu.minor())))
                        .toList();
        Optional<ContainerEdits> specified =
                nvidia.isEmpty() ? Optional.empty() : new CdiSpecs(files).edits(nvidia);
        ContainerEdits edits = specified.orElseGet(ContainerEdits::empty);
        if (specified.isEmpty()) {
            existing(files, worker.gpus.of(worker.holds.gpuMask(), slices)).forEach(edits::add);
        }
        if (!nvidia.isEmpty()) {
            if (specified.isEmpty()) {
                files.addTo(edits);
            }
            edits.devices()
                    .removeIf(one -> one.target().startsWith("/dev/nvidia-caps-imex-channels"));
            files.devices("dev", "{gdrdrv,nvidia-fs*}", false).forEach(edits::add);
        } else if (!worker.own().isEmpty()) {
            files.devices("dev", "kfd", true).forEach(edits::add);
        }
        return edits;
    }

    /// The container gets the files of all GPUs that a peer may get. The worker's filter decides
    /// which open.
    private static void addPeers(WorkerGpus worker, Cell cell, ContainerEdits edits) {
        List<DeviceFile> peers = worker.gpus.of(worker.peers, 0);
        Optional<List<String>> hook =
                DeviceLists.containerHook(cell, List.copyOf(DeviceFile.numbers(peers)));
        hook.ifPresent(command ->
                edits.hooks()
                        .add(
                                new ContainerEdits.Hook(
                                        "createRuntime", command.getFirst(), command, List.of())));
        existing(worker.gpus.files(), peers)
                .forEach(one ->
                        edits.add(
                                new ContainerEdits.Device(
                                        one.source(), one.target(), one.open(), hook.isEmpty())));
    }

    private static Stream<ContainerEdits.Device> existing(
            DriverFiles files, List<DeviceFile> some) {
        return some.stream().map(files::device).filter(one -> Files.exists(one.source()));
    }
}
