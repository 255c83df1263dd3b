package io.stoker.agent.health;

import io.stoker.agent.gpu.GpuReading;
import io.stoker.agent.gpu.GpuStatus;
import io.stoker.agent.gpu.Gpus;
import io.stoker.agent.gpu.Xids;
import io.stoker.agent.kernel.Incident;
import io.stoker.agent.kernel.KernelEvent;
import io.stoker.model.GpuSpec;
import io.stoker.model.health.Finding;
import io.stoker.model.health.GpuSample;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.health.NodeDetector;
import io.stoker.model.reason.DrainSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Turns what NVML and the kernel log say into faults, which end jobs, and findings, which do not.
/// Times are uptimes.
public final class GpuJudge {
    private static final long XID_FINDING_MILLIS = 86_400_000;

    /// Hears of faults.
    public interface FaultListener {
        /// @param gpu its index, or [Finding#NODE]
        /// @param source of the drain, if the whole node has failed
        void failed(int gpu, DrainSource source, String message);
    }

    private record Noted(Finding finding, long at) {}

    private final List<GpuSpec> specs;
    private final FaultListener listener;
    private final List<GpuRecord> records;
    private final GpuRecord node = new GpuRecord();
    private final NodeDetector detector = new NodeDetector();

    /// The newest non-fatal error of each GPU, and of the node.
    private final TreeMap<Integer, Noted> noted = new TreeMap<>();

    private List<GpuStatus> status = List.of();
    private List<Finding> detected = List.of();
    private long detectAt;

    public GpuJudge(List<GpuSpec> specs, FaultListener listener) {
        this.specs = specs;
        this.listener = listener;
        this.records = specs.stream().map(_ -> new GpuRecord()).toList();
    }

    /// Takes one reading of all GPUs.
    public synchronized void sampled(
            long now,
            List<GpuReading> readings,
            List<GpuStatus> newStatus,
            List<Gpus.XidEvent> xids) {
        status = newStatus;
        for (int i = 0; i < status.size(); i++) {
            records.get(i).status(now, status.get(i));
        }
        for (Gpus.XidEvent event : xids) {
            if (event.xid() == Gpus.XidEvent.UNAVAILABLE) {
                records.get(event.gpu()).fault("the driver reports the GPU as unavailable");
            } else {
                xid(
                        now,
                        event.gpu(),
                        event.xid(),
                        Xids.action(event.xid()),
                        Xids.describe(event.xid()));
            }
        }
        for (int i = 0; i < records.size(); i++) {
            int gpu = i;
            records.get(i).memoryErrors(now, readings.get(i).eccUncorrected());
            records.get(i)
                    .take(now)
                    .forEach(message -> listener.failed(gpu, DrainSource.HEALTH_CHECK, message));
        }
        node.take(now)
                .forEach(message -> listener.failed(Finding.NODE, DrainSource.KERNEL_LOG, message));
        noted.values().removeIf(one -> now - one.at() > XID_FINDING_MILLIS);
        if (now >= detectAt) {
            detectAt = now + NodeDetector.STEP_MILLIS;
            detected =
                    detector.observe(
                            now,
                            IntStream.range(0, status.size())
                                    .mapToObj(i ->
                                            sample(specs.get(i), readings.get(i), status.get(i)))
                                    .toList());
        }
    }

    /// Takes an error from the kernel log. A fault is reported with the next sample.
    public synchronized void logged(long now, KernelEvent event, Incident incident) {
        if (event.ofSwitch()) {
            if (event.kind() == KernelEvent.Kind.SXID && incident.first().ofSwitch()) {
                ofNode(now, event, event.action().fatal());
            }
            return;
        }
        int gpu = status.stream().map(GpuStatus::pci).toList().indexOf(event.pci());
        if (gpu >= 0) {
            xid(now, gpu, event.code(), event.action(), event.summary());
        } else if (event.action().fatal() || Xids.evidence(event.code())) {
            // With all addresses known it is a GPU of somebody else's, such as a virtual machine's.
            // A GPU that has a problem is out of service already.
            boolean mayBeOurs =
                    status.isEmpty()
                            || status.stream()
                                    .anyMatch(
                                            one -> one.pci().isEmpty() && one.problem().isEmpty());
            ofNode(now, event, event.action().fatal() && mayBeOurs);
        }
    }

    private void ofNode(long now, KernelEvent event, boolean drain) {
        String text = event.summary() + " at PCI " + event.pci();
        if (drain) {
            node.fault(NodeCheck.KERNEL_LOG + ": " + text);
        } else {
            noted.put(
                    Finding.NODE,
                    new Noted(new Finding(Finding.NODE, "", Finding.Kind.XID, text), now));
        }
    }

    private void xid(long now, int gpu, int xid, Xids.Action action, String summary) {
        if (action.fatal()) {
            records.get(gpu).fault(summary);
        } else if (Xids.evidence(xid)) {
            noted.put(
                    gpu,
                    new Noted(
                            new Finding(gpu, specs.get(gpu).uuid(), Finding.Kind.XID, summary),
                            now));
        }
        if (xid == Xids.CONTAINED_ERROR) {
            records.get(gpu).contained(now);
        }
    }

    public synchronized List<Finding> findings() {
        Stream<Finding> fabric =
                IntStream.range(0, status.size())
                        .filter(i -> !status.get(i).fabric().isEmpty())
                        .mapToObj(i ->
                                new Finding(
                                        i,
                                        specs.get(i).uuid(),
                                        Finding.Kind.NVLINK,
                                        status.get(i).fabric()));
        return Stream.of(detected.stream(), noted.values().stream().map(Noted::finding), fabric)
                .flatMap(some -> some)
                .limit(Finding.MAX_PER_NODE)
                .toList();
    }

    /// {@return the real GPUs that are broken, and those that are sound since a reset}
    ///
    /// @param passedAt when the site's check last began and passed; a later reset is not checked
    ///   yet
    public synchronized List<NodeCheck.Gpu> verdicts(long now, long passedAt) {
        List<NodeCheck.Gpu> verdicts = new ArrayList<>();
        for (int i = 0; i < status.size(); i++) {
            GpuRecord gpu = records.get(i);
            if (!gpu.problem().isEmpty()) {
                verdicts.add(new NodeCheck.Gpu(i, gpu.problem(), 0));
            } else if (!gpu.faulted() && gpu.resetAt() <= passedAt) {
                verdicts.add(new NodeCheck.Gpu(i, "", now - gpu.resetAt()));
            }
        }
        return verdicts;
    }

    private static GpuSample sample(GpuSpec spec, GpuReading reading, GpuStatus status) {
        GpuSample.Counters counted = status.counters();
        int foreign = (int) status.processes().stream().filter(ForeignProcesses::foreign).count();
        double memory =
                reading.memoryUsedBytes() < 0
                        ? Double.NaN
                        : reading.memoryUsedBytes() / (spec.memoryMib() * 1_048_576.0);
        return new GpuSample(
                spec.uuid(),
                reading.temperatureCelsius(),
                status.limitCelsius(),
                reading.powerWatts(),
                memory,
                new GpuSample.Counters(
                        counted.correctedErrors(),
                        counted.remappedRows(),
                        counted.nvlinkErrors(),
                        counted.nvlinksUp(),
                        foreign,
                        counted.throttled()));
    }
}
