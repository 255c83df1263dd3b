package io.stoker.agent.device;

import io.stoker.agent.account.Account;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.cgroup.Isolation.Held;
import io.stoker.agent.container.ContainerEdits;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.device.WorkerGpus.Scope;
import io.stoker.agent.gpu.GpuDevice;
import io.stoker.agent.gpu.GpuDevice.Vendor;
import io.stoker.agent.gpu.GpuInventory;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.feature.ImexChannel;
import io.stoker.model.feature.VariablePrefix;
import io.stoker.model.worker.Order;
import io.stoker.spec.text.WorkerVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Gives workers their GPUs, IMEX channels and MPS daemons, from the inventory at each start, and
/// takes them back. Safe for any thread.
public final class NodeDevices {

    /// Another job in the NVLink domain has the attempt's IMEX channel.
    public static final class ChannelTaken extends IOException {
        private static final long serialVersionUID = 1;

        ChannelTaken(int channel) {
            super(
                    "IMEX channel %d is used by another job in this NVLink domain; the next attempt gets another channel"
                            .formatted(channel));
        }
    }

    /// A variable of the job names a GPU that its worker lacks.
    public static final class NoSuchGpu extends IOException {
        private static final long serialVersionUID = 1;

        NoSuchGpu(IllegalArgumentException why) {
            super(why.getMessage(), why);
        }
    }

    /// What is enforced now.
    ///
    /// @param problems why the rest is not, each with its remedy
    public record Status(boolean devices, boolean memory, List<String> problems) {}

    private final DriverFiles files;
    private final Supplier<GpuInventory> inventory;
    private final boolean filters;
    private final Path workers;
    private final DeviceAccess access;
    private final LocalPeers peers;
    private final ImexFiles imex;
    private final MpsDaemons mps;
    private final NodeMounts mounts;

    /// @param workers holds the workers' directories
    public NodeDevices(
            DriverFiles files,
            Supplier<GpuInventory> inventory,
            Cgroups cgroups,
            Path workers,
            MpsDaemons.Setup mps,
            NodeMounts mounts) {
        this.files = files;
        this.inventory = inventory;
        this.filters = cgroups.isolation().held().contains(Held.DEVICES);
        this.workers = workers;
        this.access = new DeviceAccess(cgroups);
        this.peers = new LocalPeers(workers);
        this.imex = new ImexFiles(files);
        this.mps = new MpsDaemons(mps, cgroups);
        this.mounts = mounts;
    }

    private GpuFiles gpus() {
        return new GpuFiles(files, inventory.get());
    }

    public MpsDaemons mps() {
        return mps;
    }

    public NodeMounts mounts() {
        return mounts;
    }

    /// Notes a worker's GPUs as its job's, until [#release].
    ///
    /// @return done when the worker may start
    public CompletableFuture<?> ordered(WorkerKey key, Order.StartWorker order) {
        GpuFiles gpus = gpus();
        if (gpus.real().isEmpty() || order.spec().workload() instanceof Workload.Builtin) {
            return CompletableFuture.completedFuture(true);
        }
        hold(key, gpus, order.allocation(), List.of());
        return peers.add(key, order);
    }

    private void hold(WorkerKey key, GpuFiles gpus, Allocation holds, List<DeviceFile> channels) {
        List<DeviceFile> own = gpus.of(holds.gpuMask(), holds.migSlices());
        own.addAll(channels);
        access.hold(key, DeviceFile.numbers(own));
    }

    private boolean filtered(List<GpuDevice> own) {
        return filters && own.stream().allMatch(gpu -> gpu.minor() >= 0);
    }

    /// {@return the groups, such as `render`, that a worker needs for AMD's devices} None without a
    /// filter, where they would open every GPU.
    public List<Integer> groups(Allocation holds) throws IOException {
        GpuFiles gpus = gpus();
        List<GpuDevice> own = gpus.within(holds.gpuMask());
        Set<Integer> groups = new TreeSet<>();
        if (!own.isEmpty() && own.getFirst().vendor() == Vendor.AMD && filtered(own)) {
            for (String name : List.of("dev/kfd", "dev/dri/renderD" + own.getFirst().minor())) {
                Path file = files.onNode(name);
                if (Files.exists(file)
                        && ((int) Files.getAttribute(file, "unix:mode") & 066) == 060) {
                    groups.add((int) Files.getAttribute(file, "unix:gid"));
                }
            }
        }
        groups.remove(0);
        return List.copyOf(groups);
    }

    /// Prepares the devices of a worker whose directory exists, and names them in its variables.
    public WorkerGpus prepare(WorkerKey key, Order.StartWorker order, Map<String, String> variables)
            throws IOException {
        GpuFiles gpus = gpus();
        Allocation holds = order.allocation();
        WorkerDirectory directory = WorkerDirectory.of(workers, key);
        List<GpuDevice> own = gpus.within(holds.gpuMask());
        List<DeviceFile> channels = List.of();
        if (own.stream().anyMatch(gpu -> gpu.vendor() == Vendor.NVIDIA)) {
            files.loadUnifiedMemory();
            channels = channels(key, holds, gpus, variables);
        }
        hold(key, gpus, holds, channels);
        access.guard(gpus.possible());
        long others = gpus.real().isEmpty() ? 0 : peers.reach(key, order) & ~holds.gpuMask();
        Optional<Path> pipes = share(key, order, gpus, variables);
        var worker =
                new WorkerGpus(
                        gpus,
                        holds,
                        scope(order, gpus, others),
                        others,
                        channels,
                        pipes,
                        pipes.equals(Optional.of(mps.site())));
        if (worker.scope == Scope.FIXED_JOB) {
            new CountedGpus(directory).note(order.spec());
        }
        Map<String, String> named = worker.variables();
        if (mps.wanted() && worker.mps.isEmpty() && mps.siteHasDaemon()) {
            // CUDA bypasses MPS where it finds no daemon.
            named.put(MpsDaemons.VARIABLE, variables.get("STOKER_TMPDIR") + "/mps");
        }
        named.keySet().removeAll(order.spec().environment().keySet());
        named.putAll(selected(worker, order.spec(), variables));
        variables.putAll(named);
        if (worker.lacksPeers()) {
            directory.explain(
                    "NCCL_P2P_DISABLE=1: this node cannot open its peers' GPUs to this worker; for full speed, use one worker on each node");
        }
        return worker;
    }

    private static Map<String, String> selected(
            WorkerGpus worker, JobSpec job, Map<String, String> variables) throws NoSuchGpu {
        Map<String, String> given = new TreeMap<>();
        try {
            for (String name : WorkerVariables.OF_GPUS) {
                if ((job.environment().containsKey(name)
                                || job.environment().containsKey(JobSpec.SECRET + name))
                        && variables.get(name) instanceof String value) {
                    given.put(name, VariablePrefix.replaced("env." + name, value, variables));
                }
            }
            return given.isEmpty() ? given : worker.selected(given);
        } catch (IllegalArgumentException other) {
            throw new NoSuchGpu(other);
        }
    }

    private Scope scope(Order.StartWorker order, GpuFiles gpus, long others) {
        List<GpuDevice> own = gpus.within(order.allocation().gpuMask());
        if (!filtered(own)) {
            return order.spec().launch().image().isEmpty() ? Scope.NODE : Scope.WORKER;
        }
        if (gpus.within(others).isEmpty() || !own.stream().allMatch(WorkerGpus::hasId)) {
            return Scope.WORKER;
        }
        boolean known = (others | order.allocation().gpuMask()) != -1;
        return known && order.spec().failures().killsOnBadExit() && !gpus.has(Vendor.AMD)
                ? Scope.FIXED_JOB
                : Scope.JOB;
    }

    /// {@return the job's channel; where it has none, those of the site}
    private synchronized List<DeviceFile> channels(
            WorkerKey key, Allocation holds, GpuFiles gpus, Map<String, String> variables)
            throws IOException {
        String given = variables.remove(ImexChannel.VARIABLE);
        if (given == null
                || gpus.inventory().nvlinkDomain().isEmpty()
                || !filtered(gpus.within(holds.gpuMask()))
                || !imex.usable()) {
            return imex.existing().stream().filter(one -> !imex.madeByAgent(one)).toList();
        }
        int number = ImexChannel.of(key.epoch());
        if (given.equals(ImexChannel.TAKEN)) {
            throw new ChannelTaken(number);
        }
        DeviceFile channel = imex.channel(number);
        hold(key, gpus, holds, List.of(channel));
        access.guard(DeviceFile.numbers(imex.existing()));
        imex.create(
                channel, WorkerDirectory.of(workers, key).account().map(Account::uid).orElse(0));
        variables.put(ImexChannel.VARIABLE, Integer.toString(number));
        return List.of(channel);
    }

    private Optional<Path> share(
            WorkerKey key, Order.StartWorker order, GpuFiles gpus, Map<String, String> variables)
            throws IOException {
        Allocation holds = order.allocation();
        List<GpuDevice> own = gpus.within(holds.gpuMask());
        if (!mps.wanted()
                || own.isEmpty()
                || holds.migSlices() != 0
                || holds.milliEach() >= GpuRequest.WHOLE_MILLI) {
            return Optional.empty();
        }
        Optional<Path> pipes =
                own.getFirst().vendor() == Vendor.AMD
                        ? Optional.empty()
                        : mps.join(
                                key,
                                WorkerDirectory.of(workers, key),
                                Long.numberOfTrailingZeros(holds.gpuMask()),
                                gpus);
        if (pipes.isEmpty()) {
            if (Stream.concat(
                            Stream.of(order.spec().worker()),
                            order.spec().roles().stream().map(Role::worker))
                    .anyMatch(one ->
                            one.gpus().fractional()
                                    && one.gpus().isolation() == Isolation.MEMORY)) {
                throw new IOException(
                        "gpus.isolation: memory needs an MPS daemon, and none answers on this node");
            }
            variables
                    .keySet()
                    .removeIf(name ->
                            name.startsWith("CUDA_MPS_")
                                    && !order.spec().environment().containsKey(name));
        }
        return pipes;
    }

    /// Closes all other devices to a worker whose control groups exist.
    public void enforce(WorkerKey key, WorkerGpus worker) throws IOException {
        if (filtered(worker.own())) {
            access.enforce(key, worker.scope.opensPeers(), workers.resolve(key.directoryName()));
        }
    }

    /// Takes over the workers of an earlier agent, and releases those that have ended meanwhile.
    public void adopt(Set<WorkerKey> started, Set<WorkerKey> alive) {
        for (WorkerKey key : started) {
            if (filters && alive.contains(key)) {
                access.adopt(key, WorkerDirectory.of(workers, key).path());
            }
        }
        started.stream().filter(key -> !alive.contains(key)).forEach(this::release);
        if (started.size() > alive.size()) {
            deleteUnusedChannels();
        }
        try {
            access.guard(Set.of());
        } catch (IOException failed) {
            // Each start and each refresh tries again, and reports it.
        }
    }

    /// Closes a worker's GPUs to the rest of its job. Call it before its end is reported.
    public void release(WorkerKey key) {
        peers.remove(key);
        boolean known = access.release(key);
        mps.release(key);
        // Before [#adopt], the channels of running workers do not count as held.
        if (known) {
            deleteUnusedChannels();
        }
    }

    private void deleteUnusedChannels() {
        if (!inventory.get().nvlinkDomain().isEmpty()) {
            synchronized (this) {
                imex.deleteUnless(access::isHeld);
            }
        }
    }

    /// Closes new GPUs to running workers, and checks the MPS daemons.
    public Status refresh() {
        GpuFiles gpus = gpus();
        List<String> problems = new ArrayList<>();
        boolean devices =
                filtered(gpus.real().stream().filter(gpu -> gpu.driverIndex() >= 0).toList());
        if (filters && !devices && !files.list("dev", "nvidia[0-9]*").isEmpty()) {
            problems.add(
                    "jobs can open each other's GPUs: the driver gives no device numbers; let the agent read /proc/driver/nvidia");
        }
        boolean inDomain = !gpus.inventory().nvlinkDomain().isEmpty() && imex.supported();
        try {
            access.guard(gpus.possible());
        } catch (IOException failed) {
            devices = false;
            problems.add(
                    "no worker starts, because a device filter cannot be changed; cancel its job: "
                            + failed.getMessage());
        }
        if (inDomain && !(devices && imex.usable())) {
            problems.add(
                    "jobs get no IMEX channels of their own; that needs a root agent with a device filter, a writable /dev and NVreg_ImexChannelCount=2048");
        }
        Optional<String> noMps = mps.check(gpus);
        noMps.ifPresent(why -> problems.add("gpuSharing: memory is not offered: " + why));
        return new Status(devices, noMps.isEmpty(), problems);
    }

    /// {@return the driver for a container that sees the node's `/dev`, as shell text}
    public Optional<String> driverScript() throws IOException {
        GpuFiles gpus = gpus();
        if (!gpus.has(Vendor.NVIDIA)) {
            return Optional.empty();
        }
        ContainerEdits edits = ContainerEdits.empty();
        files.addTo(edits);
        return Optional.of(
                ContainerDevices.driver(gpus, edits).forStep(new CdiSpecs(files).edits(List.of())));
    }

    /// {@return where the site's own MPS daemon has its pipes}
    public Path siteMps() {
        return mps.site();
    }
}
