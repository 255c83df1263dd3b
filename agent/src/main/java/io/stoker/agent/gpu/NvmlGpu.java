package io.stoker.agent.gpu;

import io.stoker.model.health.GpuActivity;
import io.stoker.model.health.GpuSample;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Reads one GPU, and judges the driver's answers.
final class NvmlGpu {
    /// Counters take dozens of calls, so only every so many readings include them.
    private static final int COUNTERS_EVERY = 10;

    /// So many readings in a row without any value mean that the GPU is gone.
    private static final int MAX_FAILED_READINGS = 5;

    private static final int MAX_LINKS = 18;
    private static final int RESET = 1;
    private static final int DRAIN_AND_RESET = 4;
    private static final int FABRIC_NOT_SUPPORTED = 0;
    private static final int FABRIC_COMPLETED = 3;

    /// The fields of the fabric's health mask: two bits each, of which 1 means true.
    private static final List<String> FABRIC_HEALTH =
            List.of(
                    "degraded bandwidth",
                    "a route recovery",
                    "an unhealthy route",
                    "an access timeout");

    /// Slowdown by hardware, by heat and by the power brake. A power cap is normal under load.
    private static final long BAD_CLOCK_REASONS = 0x8 | 0x20 | 0x40 | 0x80;

    private static final List<String> RECOVERIES =
            List.of(
                    "",
                    "a reset of the GPU",
                    "a reboot of the node",
                    "an end of all peer-to-peer traffic",
                    "a drain and a reset of the GPU");

    final Nvml.Device device;
    private final Nvml nvml;
    private final String pci;
    private GpuStatus details;
    private String unreachable = "";
    private long recovery;
    private boolean remapFailed;
    private int untilCounters;
    private int failedReadings;
    private long lastXid;
    private Optional<MemorySegment> lastSample = Optional.empty();
    private GpuActivity activity = GpuActivity.UNKNOWN;

    NvmlGpu(Nvml nvml, Nvml.Device device) {
        this.nvml = nvml;
        this.device = device;
        this.pci = nvml.pci(device).orElse("");
        this.details = GpuStatus.of(pci, "");
    }

    /// Any event may come with a new verdict of the driver.
    void heard(Nvml.Event event) {
        lastXid = event.type() == Nvml.XID_EVENT ? event.data() : lastXid;
        untilCounters = 0;
    }

    GpuReading read(int index) {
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
            if (untilCounters-- == 0) {
                untilCounters = COUNTERS_EVERY - 1;
                readCounters();
                readActivity();
            }
        }
        return reading;
    }

    GpuStatus status() {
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
                details.limitCelsius(),
                details.counters(),
                details.processes(),
                details.fabric());
    }

    GpuActivity activity() {
        return unreachable.isEmpty()
                ? activity
                : new GpuActivity(activity.model(), Double.NaN, Double.NaN);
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
            if (state.isPresent()) {
                up += (double) state.getAsLong();
                errors += number(nvml.linkErrors(device, link));
            } else if (!ReturnCodes.unsupported(nvml.lastCode())
                    && nvml.lastCode() != ReturnCodes.INVALID_ARGUMENT) {
                up = Double.NaN;
                errors = Double.NaN;
            }
        }
        boolean throttled = (nvml.clockReasons(device).orElse(0) & BAD_CLOCK_REASONS) != 0;
        var counters =
                new GpuSample.Counters(
                        number(nvml.eccErrors(device, false)),
                        rows.map(known -> (double) known.remapped()).orElse(Double.NaN),
                        errors,
                        up,
                        0,
                        throttled);
        details =
                new GpuStatus(
                        pci,
                        "",
                        false,
                        number(nvml.slowdownCelsius(device)),
                        counters,
                        nvml.processes(device),
                        nvml.fabric(device).map(NvmlGpu::fabricProblem).orElse(""));
    }

    private static String fabricProblem(Nvml.Fabric fabric) {
        if (fabric.state() == FABRIC_NOT_SUPPORTED) {
            return "";
        }
        if (fabric.state() != FABRIC_COMPLETED) {
            return "not registered with the NVLink fabric; check that nvidia-fabricmanager runs";
        }
        if (fabric.status() != ReturnCodes.SUCCESS) {
            return "registration with the NVLink fabric failed: "
                    + ReturnCodes.describe(fabric.status());
        }
        return IntStream.range(0, FABRIC_HEALTH.size())
                .filter(i -> (fabric.healthMask() >> 2 * i & 3) == 1)
                .mapToObj(i -> "the NVLink fabric reports " + FABRIC_HEALTH.get(i))
                .collect(Collectors.joining("; "));
    }

    private static double number(OptionalLong value) {
        return value.isPresent() ? (double) value.getAsLong() : Double.NaN;
    }
}
