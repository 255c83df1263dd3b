package io.stoker.agent;

import io.stoker.agent.gpu.GpuReading;
import io.stoker.agent.gpu.GpuReport;
import io.stoker.agent.gpu.Gpus;
import io.stoker.agent.health.DiskCheck;
import io.stoker.agent.health.GpuJudge;
import io.stoker.agent.health.HealthConfig;
import io.stoker.agent.health.SiteChecks;
import io.stoker.agent.health.Uptime;
import io.stoker.agent.kernel.KernelLog;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.edge.Periodic;
import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.reason.DrainSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures and judges GPUs and machine, beside the agent's own thread: a driver that hangs must
/// not stop heartbeats. Soft state: a restart loses the last readings, and measures again.
final class Vitals implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Vitals.class);

    /// A heartbeat can be lost, and a limit that refused a drain can make room.
    private static final int REPEAT_HEARTBEATS = 30;

    /// What a heartbeat says about health.
    record Health(List<Finding> findings, NodeCheck check) {}

    private final Gpus gpus;
    private final Host host = new Host();
    private final Uptime uptime = new Uptime();
    private final GpuJudge judge;
    private final SiteChecks checks;
    private final DiskCheck disk;
    private final Optional<KernelLog> kernelLog;
    private final long periodMillis;
    private final long timeoutMillis;
    private final ScheduledExecutorService sampler =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("stoker-vitals").factory());
    private volatile Wire.Readings last = new Wire.Readings(List.of(), host.usage());
    private volatile String driverProblem = "";
    private volatile List<GpuReport> reports = List.of();
    private volatile long askingSince = Long.MAX_VALUE;
    private List<Object> told = List.of();
    private int untilRepeat;

    Vitals(Gpus gpus, AgentConfig config, Path directory, GpuJudge.FaultListener listener) {
        HealthConfig health = config.health();
        this.gpus = gpus;
        this.disk = new DiskCheck(directory);
        this.periodMillis = config.heartbeatMillis();
        this.timeoutMillis = Math.max(health.timeoutMillis(), HealthConfig.NONE.timeoutMillis());
        this.judge = new GpuJudge(gpus.specs(), listener);
        this.checks =
                new SiteChecks(
                        health,
                        config.nodeName(),
                        uptime,
                        why -> listener.failed(Finding.NODE, DrainSource.HOOK, why));
        // The host's own log says nothing about virtual GPUs.
        this.kernelLog =
                health.kernelLog()
                        .filter(log ->
                                !(gpus instanceof Gpus.Virtual && log.equals(HealthConfig.KMSG)))
                        .map(log ->
                                new KernelLog(
                                        log,
                                        directory.resolve("kernel-log.cursor"),
                                        uptime.millis(),
                                        (event, incident) ->
                                                judge.logged(uptime.millis(), event, incident)));
    }

    /// Takes the first sample, and goes on in the background.
    void start() {
        sample();
        kernelLog.ifPresent(KernelLog::start);
        checks.start();
        Periodic.schedule(sampler, this::sample, periodMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    DiskSpace disk() {
        return disk.space();
    }

    SiteChecks checks() {
        return checks;
    }

    /// {@return the newest readings; unknown ones while the driver hangs}
    Wire.Readings last() {
        Wire.Readings newest = last;
        return hangs()
                ? new Wire.Readings(
                        newest.gpus().stream().map(gpu -> GpuReading.absent(gpu.index())).toList(),
                        newest.host())
                : newest;
    }

    /// {@return the newest reports; none while the driver hangs}
    List<GpuReport> reports() {
        return hangs() ? List.of() : reports;
    }

    Health health() {
        SiteChecks.Verdict site = checks.verdict();
        String driver =
                hangs()
                        ? "a query has hung for more than " + timeoutMillis / 1_000 + " s"
                        : driverProblem;
        String problem = driver.isEmpty() ? site.problem() : "NVIDIA's driver: " + driver;
        return new Health(
                judge.findings(),
                new NodeCheck(
                        disk.problem().isEmpty() ? problem : disk.problem(),
                        site.passedAt() >= 0,
                        site.hooksCleared(),
                        judge.verdicts(uptime.millis(), site.passedAt()),
                        disk.problem().isEmpty()
                                ? DrainSource.HEALTH_CHECK
                                : DrainSource.DISK_FULL));
    }

    /// {@return what the next heartbeat should carry} Only the agent's own thread asks.
    Optional<Health> news() {
        Health health = health();
        NodeCheck check = health.check();
        List<Object> timeless =
                List.of(
                        health.findings(),
                        check.problem(),
                        check.checked(),
                        check.hooksCleared(),
                        check.gpus().stream().map(gpu -> gpu.index() + gpu.problem()).toList());
        // A full node that somebody undrains is drained again at the next heartbeat.
        if (timeless.equals(told) && disk.problem().isEmpty() && --untilRepeat > 0) {
            return Optional.empty();
        }
        told = timeless;
        untilRepeat = REPEAT_HEARTBEATS;
        return Optional.of(health);
    }

    /// Has the next heartbeat carry everything, for a new leader.
    void repeat() {
        untilRepeat = 0;
    }

    private boolean hangs() {
        return uptime.millis() - askingSince > timeoutMillis;
    }

    private void sample() {
        try {
            disk.sample();
            askingSince = uptime.millis();
            List<GpuReading> readings = gpus.read();
            askingSince = Long.MAX_VALUE;
            last = new Wire.Readings(readings, host.usage());
            reports = GpuReport.of(gpus, readings);
            if (!gpus.problem().isEmpty() && !gpus.problem().equals(driverProblem)) {
                LOG.error("NVIDIA's driver: {}", gpus.problem());
            }
            driverProblem = gpus.problem();
            judge.sampled(uptime.millis(), readings, gpus.status(), gpus.drainXids());
        } catch (RuntimeException bug) {
            // An exception would end all sampling without a word.
            LOG.error("a sample of the GPUs failed", bug);
        }
    }

    @Override
    public void close() {
        checks.close();
        kernelLog.ifPresent(KernelLog::close);
        sampler.shutdown();
        try {
            if (sampler.awaitTermination(2, TimeUnit.SECONDS)) {
                gpus.close();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
