package io.stoker.server.agents;

import io.stoker.control.Input;
import io.stoker.control.loop.SilentWorker;
import io.stoker.control.service.ReplicaProbe;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.health.Finding;
import io.stoker.model.image.JobImage;
import io.stoker.model.worker.RunningWorker;
import io.stoker.protocol.health.FindingCodec;
import io.stoker.protocol.health.TelemetryCodec;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.WorkerProgress;
import io.stoker.protocol.proto.WorkerSilence;
import io.stoker.server.progress.StepTimes;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.Views;
import io.stoker.server.view.Views.GpuReading;
import io.stoker.server.view.WorkerUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Takes what rides along with a heartbeat to where it is shown and watched: readings of GPUs, and
/// what workers say and use.
final class NodeNews {

    private final LiveShell shell;
    private volatile boolean hadSilent;
    private volatile Optional<List<Finding>> findings = Optional.empty();

    NodeNews(LiveShell shell) {
        this.shell = shell;
    }

    void hear(int id, Heartbeat message) {
        if (message.getGpusCount() > 0) {
            shell.telemetry(
                    id,
                    message.getGpusList().stream()
                            .map(TelemetryCodec::restoreUnknown)
                            .map(gpu ->
                                    new GpuReading(
                                            gpu.getIndex(),
                                            gpu.getAvailable(),
                                            false,
                                            gpu.getUtilizationRatio(),
                                            gpu.getMemoryUsedBytes(),
                                            gpu.getTemperatureCelsius(),
                                            gpu.getPowerWatts(),
                                            gpu.getEnergyMillijoules(),
                                            gpu.getXid(),
                                            gpu.getEccUncorrected()))
                            .toList());
        }
        stalled(id, new Views.Stall(message.getPauseMillis(), message.getDiskStallMillis()));
        if (message.getDiskTotalBytes() > 0) {
            shell.viewStore()
                    .disk(
                            id,
                            message.getDiskFreeBytes(),
                            message.getDiskTotalBytes(),
                            message.getDeletedEarlyAtMap());
        }
        if (message.hasHealth()) {
            int gpus = shell.views().node(id).map(node -> node.spec().gpus().size()).orElse(0);
            Optional<List<Finding>> reported =
                    Optional.of(FindingCodec.decode(message.getHealth(), gpus));
            if (!reported.equals(findings)) {
                findings = reported;
                shell.tell(new Input.HealthReported(id, reported.get()));
            }
        }
        for (WorkerProgress progress : message.getProgressList()) {
            TrialReports.heard(shell, id, progress);
            List<JobProgress.Words> all = words(progress);
            all.forEach(one -> shell.viewStore().progress(shell.now(), one));
            JobProgress.Words words = all.getLast();
            JobProgress.StepValue time = words.scalars().get(StepTimes.NAME);
            if (time != null) {
                shell.tell(
                        new Input.StepTimed(
                                words.jobId(), words.epoch(), words.rank(), time.value()));
            }
        }
        message.getJoinedList().forEach(worker -> joined(id, worker));
        if (hadSilent || message.getSilentCount() > 0) {
            hadSilent = message.getSilentCount() > 0;
            shell.tell(
                    new Input.WorkersSilent(
                            id, message.getSilentList().stream().map(NodeNews::decode).toList()));
        }
        for (var one : message.getReplicasList()) {
            if (one.getPort() > 0 && one.getPort() <= 65_535) {
                shell.tell(
                        new Input.ReplicaProbed(
                                id,
                                new ReplicaProbe(
                                        one.getJobId(),
                                        one.getEpoch(),
                                        one.getPort(),
                                        one.getReady(),
                                        one.getDead(),
                                        NodeLimits.brief(one.getMessage()),
                                        "",
                                        one.getTimedOut())));
            }
        }
        for (var use : message.getUseList()) {
            shell.viewStore().use(look(id, use));
        }
    }

    /// Passes on a join that is new, if the worker is this node's.
    void joined(int nodeId, io.stoker.protocol.proto.RunningWorker m) {
        int member = m.getRank();
        shell.views()
                .job(m.getJobId())
                .flatMap(JobImage::liveAttempt)
                .filter(live -> live.epoch() == m.getEpoch())
                .filter(live -> member >= 0 && member < live.workers().size())
                .filter(live -> live.workers().get(member).allocation().nodeId() == nodeId)
                .filter(live -> !live.roster().reportsJoins() || !live.roster().hasJoined(member))
                .ifPresent(_ ->
                        shell.tell(new Input.WorkerJoined(m.getJobId(), m.getEpoch(), member)));
    }

    /// A worker's GPUs are measured by its node, not by itself.
    private WorkerUse.Look look(int nodeId, io.stoker.protocol.proto.WorkerUse m) {
        long gpuMask =
                shell.views().job(m.getJobId()).stream()
                        .flatMap(job -> job.attempts().stream())
                        .filter(attempt -> attempt.epoch() == m.getEpoch())
                        .flatMap(attempt -> attempt.workers().stream())
                        .filter(worker -> worker.allocation().rank() == m.getRank())
                        .mapToLong(worker -> worker.allocation().gpuMask())
                        .findFirst()
                        .orElse(0);
        List<GpuReading> gpus =
                shell.views().telemetry(nodeId).stream()
                        .filter(gpu ->
                                gpu.available()
                                        && gpu.utilizationRatio() >= 0
                                        && gpu.memoryUsedBytes() >= 0
                                        && (gpuMask >>> gpu.index() & 1) == 1)
                        .toList();
        return new WorkerUse.Look(
                shell.now(),
                m.getJobId(),
                m.getEpoch(),
                m.getRank(),
                m.getCpuMillis(),
                m.getMemoryBytes(),
                !gpus.isEmpty(),
                gpus.stream().mapToDouble(GpuReading::utilizationRatio).average().orElse(0),
                gpus.stream().mapToLong(GpuReading::memoryUsedBytes).max().orElse(0),
                Long.bitCount(gpuMask) == 1 && gpus.size() == 1
                        ? memoryRatio(nodeId, m.getJobId(), gpus.getFirst())
                        : -1);
    }

    /// Readings are of the whole GPU, so they say nothing about a worker that has neighbours on it.
    private double memoryRatio(int nodeId, long jobId, GpuReading gpu) {
        int share =
                shell.views().job(jobId).map(job -> WorkerSize.of(job.spec()).gpuMilli()).orElse(0);
        return shell.views()
                .node(nodeId)
                .filter(node ->
                        share > 0
                                && gpu.index() < node.heldMilli().size()
                                && node.heldMilli().get(gpu.index()) == share)
                .map(node -> node.spec().gpus().get(gpu.index()).memoryMib() << 20)
                .filter(bytes -> bytes > 0)
                .map(bytes -> (double) gpu.memoryUsedBytes() / bytes)
                .orElse(-1.0);
    }

    /// {@return the earlier values of names that are repeated, and then the newest of everything}
    static List<JobProgress.Words> words(WorkerProgress m) {
        List<JobProgress.Words> all = new ArrayList<>();
        Map<String, JobProgress.StepValue> newest = new LinkedHashMap<>();
        for (WorkerProgress.Scalar one : m.getScalarsList()) {
            var value = new JobProgress.StepValue(one.getStep(), one.getValue());
            if (newest.put(one.getName(), value) instanceof JobProgress.StepValue earlier) {
                all.add(words(m, -1, Map.of(one.getName(), earlier)));
            }
        }
        all.add(words(m, m.getStep(), newest));
        return all;
    }

    private static JobProgress.Words words(
            WorkerProgress m, long step, Map<String, JobProgress.StepValue> scalars) {
        return new JobProgress.Words(
                m.getJobId(), m.getEpoch(), m.getRank(), step, m.getOf(), scalars);
    }

    private static SilentWorker decode(WorkerSilence one) {
        return new SilentWorker(
                new RunningWorker(one.getJobId(), one.getEpoch(), one.getRank()),
                one.getSilentMillis(),
                one.getRanksList().stream()
                        .map(rank ->
                                new SilentWorker.Rank(
                                        rank.getFrozen(),
                                        rank.getInPhase(),
                                        rank.getStep(),
                                        new TreeMap<>(rank.getCollectivesMap())))
                        .toList());
    }

    private void stalled(int id, Views.Stall stall) {
        Views.Stall before = shell.views().stall(id);
        if (stall.equals(before)) {
            return;
        }
        shell.viewStore().stall(id, stall);
        if (stall.pauseMillis() > 0 && stall.pauseMillis() != before.pauseMillis()) {
            NodeLog.paused(shell.views(), id, stall.pauseMillis());
        }
    }
}
