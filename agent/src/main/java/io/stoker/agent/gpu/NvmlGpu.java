package io.stoker.agent.gpu;

import io.stoker.agent.gpu.GpuStatus.Note;
import io.stoker.model.health.GpuActivity;
import io.stoker.model.health.GpuSample;
import io.stoker.model.reason.NotReady;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;

/// Reads one GPU, and judges the driver's answers.
final class NvmlGpu implements GpuDriver.Listed {
    /// Counters take dozens of calls, so only every so many readings include them.
    private static final int COUNTERS_EVERY = 10;

    /// So many readings in a row without any value mean that the GPU is gone.
    private static final int MAX_FAILED_READINGS = 5;

    private static final int MAX_LINKS = 36;
    private static final int RESET = 1;
    private static final int DRAIN_AND_RESET = 4;
    private static final int EXCLUSIVE_PROCESS = 3;

    /// Slowdown by hardware, by heat and by the power brake. A power cap is normal under load.
    private static final long BAD_CLOCK_REASONS = 0x8 | 0x20 | 0x40 | 0x80;

    private static final List<String> RECOVERIES =
            List.of(
                    "",
                    "a reset of the GPU",
                    "a reboot of the node",
                    "an end of all peer-to-peer traffic",
                    "a drain and a reset of the GPU");

    private final Nvml.Device device;
    private final NvmlIdentity identity;
    private final Set<Integer> xids = new LinkedHashSet<>();
    private final Nvml nvml;
    private final String pci;
    private GpuDevice description;
    private GpuSample.Counters counters = GpuSample.Counters.UNKNOWN;
    private double limitCelsius = Double.NaN;
    private Map<Long, Long> processes = Map.of();
    private Optional<Fabric> fabric = Optional.empty();
    private long computeMode;
    private long pcieLanes;
    private boolean hasLinkQuery;
    private boolean hasNvlink;
    private boolean noFabricManager;
    private String unreachable = "";
    private long recovery;
    private boolean remapFailed;
    private int untilCounters;
    private int failedReadings;
    private long lastXid;
    private Optional<MemorySegment> lastSample = Optional.empty();
    private GpuActivity activity = GpuActivity.UNKNOWN;

    NvmlGpu(Nvml nvml, Nvml.Device device, NvmlIdentity identity) {
        this.nvml = nvml;
        this.device = device;
        this.pci = nvml.pci(device).orElse("");
        this.identity = identity;
        this.description = identity.read(-1);
        readCounters();
    }

    void listedAt(int index) {
        description = identity.read(index);
        readReadiness();
    }

    void fabricManagerMissing(boolean missing) {
        noFabricManager = missing;
    }

    void release() {
        lastSample.ifPresent(nvml::freeSample);
        lastSample = Optional.empty();
    }

    @Override
    public GpuDevice description() {
        return description;
    }

    @Override
    public Map<String, Long> migInstances() {
        return identity.migInstances();
    }

    @Override
    public Optional<String> nvlinkDomain() {
        return fabric.flatMap(Fabric::domain);
    }

    @Override
    public List<Integer> drainXids() {
        List<Integer> drained = List.copyOf(xids);
        xids.clear();
        return drained;
    }

    /// Links are down until the fabric is ready, and jobs that need an island must be accepted
    /// meanwhile.
    @Override
    public boolean linkedTo(GpuDriver.Listed listed) {
        NvmlGpu other = (NvmlGpu) listed;
        if (awaitsFabric() || other.awaitsFabric()) {
            return true;
        }
        if (hasLinkQuery && (counters.nvlinksUp() == 0 || other.counters.nvlinksUp() == 0)) {
            return false;
        }
        OptionalLong status = nvml.peerStatus(device, other.device);
        if (status.isPresent()) {
            return status.getAsLong() == 0;
        }
        List<String> ends = linkEnds();
        return ends.isEmpty()
                || ends.contains(other.pci)
                || !Collections.disjoint(ends, other.linkEnds());
    }

    private boolean awaitsFabric() {
        return noFabricManager || fabric.filter(one -> one.domain().isEmpty()).isPresent();
    }

    private List<String> linkEnds() {
        return IntStream.range(0, MAX_LINKS)
                .boxed()
                .flatMap(link -> nvml.linkEnd(device, link).stream())
                .toList();
    }

    /// Any event may come with a new verdict of the driver.
    void heard(Nvml.Event event) {
        if (event.type() == Nvml.XID_EVENT) {
            lastXid = event.data();
            xids.add((int) lastXid);
        } else if (event.type() == Nvml.UNAVAILABLE_EVENT) {
            xids.add(Gpus.XidEvent.UNAVAILABLE);
        }
        untilCounters = 0;
    }

    @Override
    public GpuReading read(int index) {
        nvml.takeFatalCode();
        double busy = number(nvml.utilizationPercent(device)) / 100;
        double celsius = number(nvml.temperatureCelsius(device));
        double watts = number(nvml.powerMilliwatts(device)) / 1_000;
        long used = nvml.memory(device).map(Nvml.Memory::used).orElse(GpuReading.UNKNOWN);
        int code = nvml.lastCode();
        boolean any = used >= 0 || !Double.isNaN(celsius) || !Double.isNaN(watts);
        failedReadings =
                any || ReturnCodes.unsupported(code)
                        ? 0
                        : Math.min(failedReadings + 1, MAX_FAILED_READINGS);
        GpuReading reading =
                new GpuReading(
                        index,
                        true,
                        busy,
                        used,
                        celsius,
                        watts,
                        nvml.energyMillijoules(device).orElse(GpuReading.UNKNOWN),
                        lastXid,
                        nvml.eccErrors(device, true).orElse(GpuReading.UNKNOWN));
        int fatal = nvml.takeFatalCode();
        if (fatal != ReturnCodes.SUCCESS || failedReadings == MAX_FAILED_READINGS) {
            unreachable = ReturnCodes.describe(fatal != ReturnCodes.SUCCESS ? fatal : code);
            untilCounters = 0;
        } else {
            unreachable = any ? "" : unreachable;
            readReadiness();
            if (untilCounters-- == 0) {
                untilCounters = COUNTERS_EVERY - 1;
                readCounters();
                readActivity();
            }
        }
        return reading;
    }

    @Override
    public GpuStatus status() {
        String problem = unreachable;
        if (problem.isEmpty() && remapFailed) {
            problem = "a memory row could not be remapped; replace the GPU";
        } else if (problem.isEmpty() && recovery > 0 && recovery < RECOVERIES.size()) {
            problem = "the driver asks for " + RECOVERIES.get((int) recovery);
        }
        return new GpuStatus(
                pci,
                problem,
                recovery == RESET
                        || recovery == DRAIN_AND_RESET
                        || unreachable.equals(ReturnCodes.describe(ReturnCodes.RESET_REQUIRED)),
                limitCelsius,
                counters,
                processes,
                unreachable.isEmpty() ? notes() : List.of(),
                new GpuStatus.Setup(
                        computeMode == EXCLUSIVE_PROCESS,
                        fabric.filter(Fabric::exists).isPresent(),
                        pcieLanes));
    }

    private List<Note> notes() {
        if (fabric.isEmpty() || failedReadings > 0) {
            return List.of(
                    Note.notReady(
                            NotReady.DRIVER,
                            "the driver fails to report the GPU's state; see nvidia-smi -q"));
        }
        List<Note> notes = new ArrayList<>(fabric.get().notes());
        identity.notReady().ifPresent(notes::add);
        if (noFabricManager) {
            notes.add(
                    Note.notReady(
                            NotReady.FABRIC,
                            "the machine has NVSwitches, and nvidia-fabricmanager does not run"));
        }
        if (computeMode != 0 && computeMode != EXCLUSIVE_PROCESS) {
            notes.add(
                    Note.notReady(
                            NotReady.COMPUTE_MODE,
                            "compute mode %d is prohibited or unknown; run nvidia-smi --compute-mode=DEFAULT"
                                    .formatted(computeMode)));
        }
        if (recovery < 0 || recovery >= RECOVERIES.size()) {
            notes.add(
                    Note.notReady(
                            NotReady.FAULT,
                            "the driver asks for the unknown recovery action %d; see nvidia-smi -q"
                                    .formatted(recovery)));
        }
        return notes;
    }

    private void readReadiness() {
        boolean waited = awaitsFabric();
        fabric = nvml.fabric(device);
        hasNvlink |= fabric.filter(Fabric::exists).isPresent();
        // Under WSL2, a query that a card does not support may fail with any code.
        if (fabric.isEmpty() && (!hasNvlink || description.spec().type().matches("[RG]TX.*"))) {
            fabric = Optional.of(Fabric.NONE);
        }
        computeMode = nvml.computeMode(device).orElse(computeMode);
        processes = nvml.processes(device);
        if (waited) {
            readCounters();
        }
    }

    @Override
    public GpuActivity activity() {
        return unreachable.isEmpty()
                ? activity
                : new GpuActivity(activity.model(), Double.NaN, Double.NaN);
    }

    @Override
    public Optional<Gpus.PowerLimit> powerLimit() {
        return nvml.powerLimit(device);
    }

    @Override
    public Optional<String> setPowerLimit(long milliwatts) {
        return nvml.setPowerLimit(device, milliwatts)
                ? Optional.empty()
                : Optional.of(ReturnCodes.describeRefusedLimit(nvml.lastCode()));
    }

    private void readActivity() {
        Optional<MemorySegment> sample = nvml.sample(device);
        double tensor =
                sample.flatMap(later ->
                                lastSample.map(earlier -> nvml.tensorPercent(earlier, later)))
                        .orElse(Double.NaN);
        lastSample.ifPresent(nvml::freeSample);
        lastSample = sample;
        activity =
                new GpuActivity(
                        nvml.name(device).orElse(activity.model()),
                        number(nvml.smClockMhz(device)),
                        tensor / 100);
    }

    /// A verdict stands until a query succeeds with another.
    private void readCounters() {
        recovery = nvml.recoveryAction(device).orElse(recovery);
        Optional<Nvml.Rows> rows = nvml.rows(device);
        remapFailed = rows.map(Nvml.Rows::failed).orElse(remapFailed);
        double up = 0;
        double errors = 0;
        for (int link = 0; link < MAX_LINKS; link++) {
            OptionalLong state = nvml.linkState(device, link);
            hasLinkQuery = nvml.lastCode() != ReturnCodes.FUNCTION_NOT_FOUND;
            if (state.isPresent()) {
                hasNvlink = true;
                up += state.getAsLong() == 0 ? 0 : 1;
                errors += number(nvml.linkErrors(device, link));
            } else if (!ReturnCodes.unsupported(nvml.lastCode())
                    && nvml.lastCode() != ReturnCodes.INVALID_ARGUMENT) {
                up = Double.NaN;
                errors = Double.NaN;
            }
        }
        boolean throttled = (nvml.clockReasons(device).orElse(0) & BAD_CLOCK_REASONS) != 0;
        counters =
                new GpuSample.Counters(
                        number(nvml.eccErrors(device, false)),
                        rows.map(known -> (double) known.remapped()).orElse(Double.NaN),
                        errors,
                        up,
                        0,
                        throttled);
        limitCelsius = number(nvml.slowdownCelsius(device));
        pcieLanes = nvml.pcieLanes(device).orElse(0);
    }

    static double number(OptionalLong value) {
        return value.isPresent() ? (double) value.getAsLong() : Double.NaN;
    }
}
