package io.stoker.control.state;

import io.stoker.control.account.MeasuredBooking;
import io.stoker.model.LaunchRules;
import io.stoker.model.Role;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.power.GpuPower;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.worker.WorkerState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One worker of an attempt. Changed by [Evolver] alone.
public final class Worker {

    final Job job;
    final Attempt attempt;
    Allocation allocation;
    WorkerState state = WorkerState.ORDERED;
    boolean holding = true;

    /// Its index among the holders of its node, which may have 100,000.
    int holderIndex;

    long startedAt;
    long exitedAt;
    @Nullable WorkerExit exit;

    /// When it joined its running gang, 0 for a worker of the gang's start.
    long joinedAt;

    /// When it left its gang, which shrank; 0 for a member.
    long leftAt;

    /// See [WorkerImage#bookedAt].
    long bookedAt;

    MeasuredUse measured = MeasuredUse.NONE;
    long measuredAt;

    Worker(Job job, Attempt attempt, Allocation allocation) {
        this.job = job;
        this.attempt = attempt;
        this.allocation = allocation;
    }

    public int rank() {
        return allocation.rank();
    }

    /// {@return whether it is no worker, only room that is kept for one}
    public boolean spare() {
        return state == WorkerState.SPARE;
    }

    public boolean exited() {
        return state == WorkerState.EXITED;
    }

    /// {@return whether its gang shrank and it has to go: how it ends says nothing about the job}
    public boolean left() {
        return leftAt != 0;
    }

    /// {@return whether it has left, and its gang keeps its place for a successor}
    public boolean kept() {
        return left() && attempt.live() && attempt.roster.keeps(rank());
    }

    /// {@return whether it came after its gang's start}
    public boolean late() {
        return joinedAt != 0;
    }

    /// {@return whether it only holds its place for the steps of a batch script on rank 0}
    public boolean waitsForScript() {
        return rank() != 0 && job.spec.launch().launcher() == LaunchRules.Launcher.BATCH;
    }

    /// {@return its `STOKER_RANK`, which a successor has from the worker that it replaces}
    public int gangRank() {
        return attempt.roster.rankOf(rank());
    }

    /// {@return what its role has of its own}
    public Role.Program program() {
        return RolePrograms.of(job.spec, gangRank());
    }

    /// {@return whether its job ends only after it has}
    public boolean awaited() {
        return RolePrograms.isAwaited(job.spec, gangRank());
    }

    public long heldFrom() {
        return Math.max(bookedAt, joinedAt == 0 ? attempt.placedAt : joinedAt);
    }

    public long exitedAt() {
        return exitedAt;
    }

    public long leftAt() {
        return leftAt;
    }

    WorkerImage image() {
        return new WorkerImage(
                allocation,
                state,
                holding,
                startedAt,
                exitedAt,
                Optional.ofNullable(exit),
                joinedAt,
                leftAt,
                bookedAt,
                measured,
                measuredAt);
    }

    public WorkerState state() {
        return state;
    }

    public Job job() {
        return job;
    }

    public Attempt attempt() {
        return attempt;
    }

    public @Nullable WorkerExit exit() {
        return exit;
    }

    public boolean holding() {
        return holding;
    }

    public Allocation allocation() {
        return allocation;
    }

    /// {@return what a total adds to that which is booked}
    public MeasuredUse unbooked(MeasuredUse total) {
        return total.since(measured);
    }

    public RunningWorker key() {
        return new RunningWorker(job.id, attempt.epoch, rank());
    }

    public MeasuredBooking booking(Node node, MeasuredUse added, long at) {
        long from = Math.max(measuredAt, Math.max(joinedAt, attempt.placedAt));
        return new MeasuredBooking(
                job.spec.user(),
                job.spec.queue(),
                job.spec.labels(),
                GpuPower.holding(allocation, node.spec, from).gpuType(),
                from,
                at,
                added);
    }
}
