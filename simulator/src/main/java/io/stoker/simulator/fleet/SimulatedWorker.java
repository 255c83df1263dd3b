package io.stoker.simulator.fleet;

import io.stoker.model.CheckpointRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.search.AssumedTrial;
import io.stoker.model.search.SearchRules;
import io.stoker.model.worker.Order;
import java.util.Optional;

/// One worker on a simulated node. The object is used again for later workers; `generation` tells
/// timers of earlier ones apart.
final class SimulatedWorker {

    final int slot;
    int generation;
    boolean live;
    boolean started;
    boolean stopping;

    /// False beside primary roles: it runs until it is stopped, and saves nothing.
    boolean awaited;

    /// False until it has joined a gang that replaces workers, and after it has left one.
    boolean hasState;

    int node;
    long jobId;
    long epoch;
    int rank;
    long gpuMask;
    int milliEach;

    /// Whether it holds a slice of its GPU that others cannot disturb.
    boolean sliced;

    /// What its whole gang wants, thousandths of GPUs.
    long gangGpuMilli;

    double utilizationRatio;
    long runMillis;
    CheckpointRules checkpoint = CheckpointRules.NONE;

    /// Run time that earlier attempts left it.
    long keptMillis;

    /// When it ends by itself; means something only once it started.
    long endsAt;

    /// When the newest timer for that end is due.
    long timerAt;

    /// Since when its GPUs have no load; 0 while it uses them.
    long idleSince;

    /// The number of its next report to a search; 0 unless it makes such reports.
    int nextReport;

    WorkerExit exit = WorkerExit.SUCCESS;

    /// What its gang has to do together; absent when it works for itself.
    Optional<SharedWork> work = Optional.empty();

    SimulatedWorker(int slot) {
        this.slot = slot;
    }

    void begin(int onNode, Order.StartWorker order, RunTimes.Run run, long kept) {
        live = true;
        started = false;
        stopping = false;
        hasState = true;
        node = onNode;
        jobId = order.jobId();
        epoch = order.epoch();
        rank = order.allocation().rank();
        gpuMask = order.allocation().gpuMask();
        milliEach = order.allocation().milliEach();
        sliced = order.allocation().migSlices() != 0;
        gangGpuMilli = order.spec().totalGpuMilli();
        utilizationRatio = run.utilizationRatio();
        checkpoint = order.spec().checkpoint();
        keptMillis = kept;
        awaited =
                !RolePrograms.hasPrimary(order.spec())
                        || RolePrograms.isAwaited(order.spec(), order.gang().rankOf(rank));
        runMillis =
                run.millis() == RunTimes.FOREVER || !awaited
                        ? RunTimes.FOREVER
                        : checkpoint.startMillis(kept) + Math.max(0, run.millis() - kept);
        endsAt = 0;
        idleSince = 0;
        nextReport =
                rank == 0
                                && runMillis != RunTimes.FOREVER
                                && SearchRules.compares(order.spec().search())
                        ? 1
                        : 0;
        timerAt = RunTimes.FOREVER;
        exit = run.exit();
        work = Optional.empty();
    }

    /// Sets the timer of its next rung, if it is a trial of a search.
    void awaitRung(Timers timers, long startedAt) {
        if (nextReport > 0 && nextReport < AssumedTrial.REPORTS) {
            long at = startedAt + AssumedTrial.millisUntil(nextReport, runMillis);
            timers.callAt(
                    Math.max(at, timers.now()), TimerCode.of(TimerCode.RUNG, generation, slot));
        }
    }

    /// {@return its report at the rung that it has just reached}
    WorkerReports.Trial reachRung(Timers timers) {
        var report = new WorkerReports.Trial(jobId, epoch, nextReport);
        long startedAt = timers.now() - AssumedTrial.millisUntil(nextReport, runMillis);
        nextReport++;
        awaitRung(timers, startedAt);
        return report;
    }
}
