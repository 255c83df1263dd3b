package io.stoker.agent.gpu;

import io.stoker.model.GpuRequest;
import io.stoker.model.GpuSpec;
import io.stoker.model.Isolation;
import io.stoker.model.health.GpuActivity;
import io.stoker.spec.document.GpuNames;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Real GPUs, through NVIDIA's management library. Their description is fixed at the start; a
/// driver or a GPU that does not answer then is looked for again.
public final class NvmlGpus implements Gpus {
    private static final int MAX_EVENTS_AT_ONCE = 1_024;
    private static final int RETRY_EVERY = 30;

    private final String library;
    private final List<GpuSpec> specs;
    private final Map<String, NvmlGpu> gpus = new HashMap<>();
    private final Set<XidEvent> undrained = new LinkedHashSet<>();
    private final Map<String, Long> migInstances = new HashMap<>();
    private Optional<Nvml> nvml = Optional.empty();
    private Optional<MemorySegment> events = Optional.empty();
    private boolean installed = true;
    private boolean likeNoGpu;
    private String problem = "";
    private String missing = "";
    private boolean inOrder;
    private volatile boolean byIndex;
    private int readings;

    /// @param known the node's GPUs when its agent last started
    NvmlGpus(String library, List<GpuSpec> known) {
        this.library = library;
        List<Optional<GpuSpec>> found = connect();
        this.specs = GpuSlots.assign(known, found);
        this.inOrder = found.equals(specs.stream().map(Optional::of).toList());
        this.byIndex = inOrder;
    }

    /// {@return the machine's GPUs, or its driver's [#problem]; empty without library or GPU}
    public static Optional<NvmlGpus> open(String library) {
        NvmlGpus gpus = new NvmlGpus(library, List.of());
        if (gpus.absent(false)) {
            gpus.close();
            return Optional.empty();
        }
        return Optional.of(gpus);
    }

    /// {@return whether this machine has no GPU, as far as anybody can tell}
    ///
    /// @param expected whether its owner says so
    boolean absent(boolean expected) {
        return specs.isEmpty() && (!installed || problem.isEmpty() || (expected && likeNoGpu));
    }

    /// {@return the GPUs in the driver's order}
    private List<Optional<GpuSpec>> connect() {
        List<Optional<GpuSpec>> found = new ArrayList<>();
        try {
            nvml = nvml.isPresent() ? nvml : Nvml.open(library);
            installed = nvml.isPresent();
            if (!installed) {
                problem = library + " cannot be loaded; install the driver again";
                return found;
            }
            Nvml driver = nvml.get();
            int count = Math.min(driver.count(), GpuRequest.MAX_PER_NODE);
            problem = "";
            missing =
                    "the driver no longer lists it; if it was removed on purpose, delete the file `gpus` in the agent's directory and restart the agent";
            events = events.or(driver::eventSet);
            for (int i = 0; i < count; i++) {
                found.add(attach(driver, i));
            }
        } catch (DriverException trouble) {
            problem = String.valueOf(trouble.getMessage());
            likeNoGpu = trouble.likeNoGpu();
        }
        return found;
    }

    private Optional<GpuSpec> attach(Nvml driver, int index) {
        Optional<Nvml.Device> device = driver.device(index);
        Optional<String> uuid = device.flatMap(driver::uuid);
        if (device.isEmpty() || (uuid.isEmpty() && !ReturnCodes.unsupported(driver.lastCode()))) {
            missing = ReturnCodes.describe(driver.lastCode());
            return Optional.empty();
        }
        GpuSpec spec = spec(driver, device.get(), uuid.orElse("gpu-" + index));
        if (ReturnCodes.fatal(driver.lastCode())) {
            missing = ReturnCodes.describe(driver.lastCode());
            return Optional.empty();
        }
        if (spec.mig()) {
            migInstances.putAll(MigSlices.instances(driver, device.get()));
        }
        if (!gpus.containsKey(spec.uuid())) {
            gpus.put(spec.uuid(), new NvmlGpu(driver, device.get()));
            events.ifPresent(set -> driver.register(device.get(), set));
        }
        return Optional.of(spec);
    }

    @Override
    public Map<String, Long> migInstances() {
        return Map.copyOf(migInstances);
    }

    private static GpuSpec spec(Nvml nvml, Nvml.Device device, String uuid) {
        String name = nvml.name(device).orElse("GPU");
        String type = GpuNames.shortName(name);
        long memoryMib = nvml.memory(device).map(memory -> memory.total() >> 20).orElse(0L);
        if (!nvml.migMode(device)) {
            return new GpuSpec(uuid, type, memoryMib, false).withVariant(GpuNames.variant(name));
        }
        return new GpuSpec(
                uuid,
                type,
                memoryMib,
                false,
                Isolation.HARDWARE,
                MigSlices.of(nvml, device, memoryMib),
                GpuNames.variant(name));
    }

    private Optional<NvmlGpu> gpu(int index) {
        return Optional.ofNullable(gpus.get(specs.get(index).uuid()));
    }

    /// {@return the name that the driver gives}
    String fullName(int index) {
        return gpu(index)
                .flatMap(gpu -> nvml.flatMap(driver -> driver.name(gpu.device)))
                .orElse("GPU");
    }

    @Override
    public List<GpuSpec> specs() {
        return specs;
    }

    @Override
    public List<GpuReading> read() {
        boolean incomplete =
                !problem.isEmpty()
                        || IntStream.range(0, specs.size()).anyMatch(i -> gpu(i).isEmpty());
        if (incomplete && ++readings % RETRY_EVERY == 0) {
            inOrder = connect().equals(specs.stream().map(Optional::of).toList());
        }
        collectEvents();
        List<GpuReading> read =
                IntStream.range(0, specs.size())
                        .mapToObj(i -> gpu(i).map(gpu -> gpu.read(i)).orElse(GpuReading.absent(i)))
                        .toList();
        byIndex = inOrder && status().stream().allMatch(one -> one.problem().isEmpty());
        return read;
    }

    @Override
    public List<GpuStatus> status() {
        return IntStream.range(0, specs.size())
                .mapToObj(i ->
                        gpu(i).map(NvmlGpu::status)
                                .orElse(GpuStatus.of("", problem.isEmpty() ? missing : "")))
                .toList();
    }

    @Override
    public List<GpuActivity> activity() {
        return IntStream.range(0, specs.size())
                .mapToObj(i -> gpu(i).map(NvmlGpu::activity).orElse(GpuActivity.UNKNOWN))
                .toList();
    }

    @Override
    public String problem() {
        return problem.isEmpty() && specs.isEmpty()
                ? "it answers now; restart the agent, so that it offers the GPUs"
                : problem;
    }

    /// {@return what is wrong with the driver and with each GPU, one line each}
    public List<String> problems() {
        List<String> lines = new ArrayList<>(problem.isEmpty() ? List.of() : List.of(problem));
        List<GpuStatus> status = status();
        for (int i = 0; i < status.size(); i++) {
            if (!status.get(i).problem().isEmpty()) {
                lines.add("GPU " + i + ": " + status.get(i).problem());
            }
        }
        return lines;
    }

    @Override
    public boolean indexedLikeCuda() {
        return byIndex;
    }

    /// Repeats of one Xid on one GPU since the last call are one event.
    @Override
    public List<XidEvent> drainXids() {
        List<XidEvent> drained = List.copyOf(undrained);
        undrained.clear();
        return drained;
    }

    /// A wait that fails names no GPU; the queries that follow find the lost one.
    private void collectEvents() {
        for (int n = 0; n < MAX_EVENTS_AT_ONCE; n++) {
            Optional<Nvml.Event> next = nvml.flatMap(driver -> events.flatMap(driver::nextEvent));
            if (next.isEmpty()) {
                return;
            }
            Nvml.Event event = next.get();
            for (int i = 0; i < specs.size(); i++) {
                Optional<NvmlGpu> gpu =
                        gpu(i).filter(one ->
                                one.device.handle().address() == event.device().address());
                gpu.ifPresent(one -> one.heard(event));
                if (gpu.isPresent() && event.type() == Nvml.XID_EVENT) {
                    undrained.add(new XidEvent(i, (int) event.data()));
                } else if (gpu.isPresent() && event.type() == Nvml.UNAVAILABLE_EVENT) {
                    undrained.add(new XidEvent(i, XidEvent.UNAVAILABLE));
                }
            }
        }
    }

    @Override
    public void close() {
        nvml.ifPresent(Nvml::close);
    }
}
