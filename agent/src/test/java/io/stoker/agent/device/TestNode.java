package io.stoker.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.cgroup.Limits;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.gpu.GpuDevice;
import io.stoker.agent.gpu.GpuInventory;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The devices of a node below one folder, with an inventory that a test changes.
public final class TestNode {
    final Path root;
    final Cgroups cgroups;
    GpuInventory inventory = GpuInventory.of(List.of());
    boolean sharesMemory;
    boolean oneUser = true;
    private NodeDevices devices;

    record Started(WorkerKey key, WorkerGpus gpus, Map<String, String> variables, Cell cell) {}

    public TestNode(Path root, Cgroups cgroups) {
        this.root = root;
        this.cgroups = cgroups;
        restart();
    }

    public NodeDevices devices() {
        return devices;
    }

    void restart() {
        devices =
                new NodeDevices(
                        new DriverFiles(root),
                        () -> inventory,
                        cgroups,
                        root.resolve("workers"),
                        new MpsDaemons.Setup(
                                sharesMemory,
                                root.resolve("mps"),
                                root.resolve("site"),
                                () -> oneUser,
                                root + "/bin:/usr/bin:/bin"),
                        new NodeMounts(List.of(), Map.of(), Map.of(), root.resolve("nccl.conf")));
    }

    static GpuDevice gpu(GpuSpec spec, int index, int minor) {
        return new GpuDevice(
                spec,
                minor < 128 ? GpuDevice.Vendor.NVIDIA : GpuDevice.Vendor.AMD,
                "",
                minor,
                -1,
                index);
    }

    /// Minors from 128 on are AMD's.
    void has(String idPrefix, int... minors) {
        inventory =
                GpuInventory.of(
                        IntStream.range(0, minors.length)
                                .mapToObj(i ->
                                        gpu(
                                                new GpuSpec(idPrefix + i, "X", 1_000, false),
                                                i,
                                                minors[i]))
                                .toList());
    }

    static Order.StartWorker order(long job, JobSpec spec, int workers, Allocation holds) {
        return new Order.StartWorker(
                0,
                job,
                1,
                job,
                holds,
                spec,
                new Order.Gang(Collections.nCopies(workers, "n"), "", 0));
    }

    static WorkerKey key(Order.StartWorker order) {
        return new WorkerKey(order.jobId(), order.epoch(), order.allocation().rank());
    }

    Path directory(Order.StartWorker order) throws IOException {
        return Files.createDirectories(root.resolve("workers", key(order).directoryName()));
    }

    Started start(Order.StartWorker order) throws IOException {
        WorkerKey key = key(order);
        var _ = devices.ordered(key, order);
        directory(order);
        Map<String, String> variables = new TreeMap<>(order.spec().environment());
        WorkerGpus gpus = devices.prepare(key, order, variables);
        Cell cell = cgroups.create(key.directoryName(), Limits.NONE);
        devices.enforce(key, gpus);
        return new Started(key, gpus, variables, cell);
    }

    String shell(String text) throws IOException {
        Process shell =
                new ProcessBuilder("sh", "-ec", "export LC_ALL=C\n" + text)
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .start();
        String said =
                new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(shell.onExit().join().exitValue()).as(said).isZero();
        return said;
    }
}
