package io.stoker.server.shell;

import io.stoker.control.settings.MergedSettings;
import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.server.port.Controller.OverloadedException;
import io.stoker.server.view.HeapUse;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/// Whether the heap has room for more jobs. An accepted job is in the journal, so a controller that
/// took too many would run out of memory again at each start. Half of the heap stays free for what
/// running jobs add, for snapshots and for forecasts. One thread at a time.
final class HeapRoom {

    private static final long LOOK_MILLIS = 50;
    private static final long COLLECT_MILLIS = 60_000;
    private static final long FIRST_COLLECT_MILLIS = 250;

    /// Keeps refused requests from occupying the brain's thread with counting.
    static final int JOBS_COUNTED_PER_MILLI = 50;

    private final long heapBytes;
    private final LongSupplier liveBytes;
    private final LongSupplier oldBytes;
    private final Runnable collect;
    private final SmallWorkers smallWorkers;
    private long lookAt;
    private long collectAt;
    private long countAt;
    private long countedIndex;
    private long freeAt;
    private boolean freeing;
    private boolean freedBefore;
    private boolean full;
    private HeapShares shares;
    private long collectMillis = COLLECT_MILLIS;

    /// What may be added beyond the shares until a collection shows the room that ended jobs left.
    private long creditBytes;

    /// @param liveBytes what the last collection of all garbage left
    /// @param oldBytes what is in the old generation now
    /// @param collect collects all garbage
    HeapRoom(long heapBytes, LongSupplier liveBytes, LongSupplier oldBytes, Runnable collect) {
        this.oldBytes = oldBytes;
        this.creditBytes = heapBytes / 16;
        this.heapBytes = heapBytes;
        this.liveBytes = liveBytes;
        this.collect = collect;
        this.smallWorkers = new SmallWorkers(heapBytes);
        this.shares = new HeapShares(heapBytes);
    }

    static HeapRoom ofThisProcess() {
        return new HeapRoom(
                Runtime.getRuntime().maxMemory(),
                HeapUse.confirmedLiveBytes(),
                HeapUse::oldBytes,
                System::gc);
    }

    /// {@return whether to propose [Command.FreeMemory] now; [#freed] must follow} Once ended jobs
    /// or keys have helped to fill the heap, they stay within their bytes, so that the heap stays
    /// level.
    boolean startFreeing(long now, ClusterState state, boolean leads) {
        if (freeing || now < freeAt) {
            return false;
        }
        freeAt = now + LOOK_MILLIS;
        // By itself, the collector may first look at the old generation when that is full.
        if (!freedBefore
                && liveBytes.getAsLong() <= heapBytes / 2
                && oldBytes.getAsLong() > heapBytes / 8 * 5
                && hasSurplus(state)) {
            collect.run();
        }

        boolean lacksRoom = freedBefore || liveBytes.getAsLong() > heapBytes / 2;
        freeing = lacksRoom && leads && hasSurplus(state);
        return freeing;
    }

    void freed(boolean done) {
        freeing = false;
        if (done && !freedBefore) {
            freedBefore = true;
            // A snapshot may hold the jobs for some seconds more, so collections repeat, ever more
            // seldom.
            collectMillis = FIRST_COLLECT_MILLIS;
            collectAt = 0;
        }
    }

    private static boolean hasSurplus(ClusterState state) {
        return state.largeJobs().surplus(state).isPresent() || state.surplusKey().isPresent();
    }

    /// @throws OverloadedException for a command that adds jobs while there is no room
    void require(long now, Command command, ClusterState state, boolean dryRun) {
        if (command instanceof ApplySettings all) {
            all.parts().forEach(part -> require(now, part, state, dryRun));
            return;
        }
        if (command instanceof ChangeJobs all) {
            all.parts().forEach(part -> require(now, part, state, dryRun));
            return;
        }
        if (command instanceof ChangeSettings change
                && MergedSettings.of(state, change)
                        instanceof MergedSettings.Whole(Command whole)) {
            require(now, whole, state, dryRun);
            return;
        }
        List<JobSpec> jobs = HeapShares.added(command, state);
        switch (command) {
            case Command.AmendJob amend -> smallWorkers.require(now, amend, state, dryRun);
            case Command.UpdateJob update ->
                    smallWorkers.require(
                            now,
                            new Command.AmendJob(update, Collections.emptySortedMap()),
                            state,
                            dryRun);
            case Command.PutQueue put -> smallWorkers.require(now, put.queue(), state, dryRun);
            default -> smallWorkers.require(now, jobs, state, dryRun);
        }
        if (jobs.isEmpty() || !full(now, state) || shares.admit(jobs, dryRun)) {
            return;
        }

        // Jobs may have ended since they were counted.
        if (now >= countAt && state.appliedIndex() != countedIndex) {
            countAt = now + (state.jobCount() - state.finishedCount()) / JOBS_COUNTED_PER_MILLI;
            countedIndex = state.appliedIndex();
            shares.count(state);
        }
        if (!shares.admit(jobs, dryRun) && !admitOnCredit(jobs, state, dryRun)) {
            throw new OverloadedException(
                    "jobs fill half of the controller's %d MiB of memory, and %s has no share left; wait until some have ended, or start it with a larger STOKER_HEAP"
                            .formatted(heapBytes >> 20, jobs.getFirst().user()));
        }
    }

    private boolean admitOnCredit(List<JobSpec> jobs, ClusterState state, boolean dryRun) {
        long bytes = jobs.stream().mapToLong(HeapShares::bytes).sum();
        boolean fits = bytes <= creditBytes && (freedBefore || hasSurplus(state));
        if (fits && !dryRun) {
            creditBytes -= bytes;
        }
        return fits;
    }

    private boolean full(long now, ClusterState state) {
        if (now < lookAt) {
            return full;
        }
        lookAt = now + LOOK_MILLIS;
        if (!full) {
            collectAt = now + collectMillis;
        } else if (now >= collectAt) {
            // While nothing is taken there may be no collection that would show the room.
            collectMillis = Math.min(2 * collectMillis, COLLECT_MILLIS);
            collectAt = now + collectMillis;
            collect.run();
        }
        boolean wasFull = full;
        full = liveBytes.getAsLong() > heapBytes / 2;
        if (full && !wasFull) {
            shares = new HeapShares(heapBytes);
            shares.count(state);
        }
        return full;
    }
}
