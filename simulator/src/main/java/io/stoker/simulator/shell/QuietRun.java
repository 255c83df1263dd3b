package io.stoker.simulator.shell;

import io.stoker.control.state.ClusterState;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.queue.Reasons;
import io.stoker.simulator.fleet.SimulatedFleet;
import io.stoker.simulator.fleet.Timers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides whether a run goes on in which nothing has happened to any job for a while.
final class QuietRun {
    /// Failures and recurring windows never run out, so a run without a horizon stops waiting for
    /// them.
    private static final long MAX_IDLE_MILLIS = 365 * 86_400_000L;

    /// The same while jobs without an end are running.
    private static final long MAX_ENDLESS_MILLIS = 86_400_000L;

    /// How long nothing may happen to any job before a run with endless or hopeless jobs is over:
    /// longer than any backoff.
    private static final long QUIET_MILLIS = 3_600_000;

    /// The same when nothing is under way that could change anything: a few of the brain's slow
    /// ticks.
    private static final long SETTLED_MILLIS = 60_000;

    private final World world;
    private @Nullable Reasons reasons;
    private long lastRepairAt;
    private long lastProgressAt;
    private long stalledUntil;
    private long awaitedAt;
    private long workedAt;

    QuietRun(World world, long startAt) {
        this.world = world;
        this.lastProgressAt = startAt;
    }

    void explained(CycleReport report) {
        reasons = report.reasons();
    }

    void timer(long at, long code) {
        if (Timers.restoresCapacity(code)) {
            lastRepairAt = Math.max(lastRepairAt, at);
        }
    }

    void progressed(long now) {
        lastProgressAt = now;
    }

    /// The clock moves on, while so many workers run that will end by themselves.
    void advanced(long to, int workers) {
        workedAt = workers > 0 ? to : workedAt;
    }

    /// {@return since when nothing has happened} A node's loss becomes a job's event only later.
    long quietSince(LiveJobs live) {
        return Math.max(
                Math.max(awaitedAt, workedAt),
                Math.max(live.lastJobEventAt(), live.latestBeginAt()));
    }

    /// {@return how long nothing may happen before the run is over}
    long limitMillis(ClusterState state, SimulatedFleet fleet, LiveJobs live, long nextAt) {
        boolean settled =
                fleet.nodesAway() == 0
                        && world.pools().isEmpty()
                        && !world.fleet().failures().active()
                        && live.paused() == 0
                        && nextAt > live.latestDeadline();
        long budgets = state.scheduling().longestWindowWaitedFor();
        return (settled ? SETTLED_MILLIS : QUIET_MILLIS)
                + budgets
                + world.pools().stream()
                        .mapToLong(pool -> pool.spec().times().bootTimeoutMillis())
                        .sum();
    }

    void stalled(long untilAt) {
        stalledUntil = untilAt;
    }

    /// {@return the latest time for which the run was kept going}
    long awaitedAt() {
        return awaitedAt;
    }

    /// {@return whether something is scheduled after `quietSince` that could change a job}
    boolean extend(ClusterState state, long now, long quietSince, boolean anyRunning) {
        if (world.horizonMillis() == 0
                && now - lastProgressAt > (anyRunning ? MAX_ENDLESS_MILLIS : MAX_IDLE_MILLIS)) {
            return false;
        }
        long due =
                anyRunning && world.horizonMillis() > 0 && world.fleet().failures().active()
                        ? now + world.horizonMillis()
                        : stalledUntil;
        StateImage image = state.image();
        boolean lacksRoom = false;
        for (JobImage job : image.jobs()) {
            if (!job.state().terminal()) {
                due = Math.max(due, Math.max(job.spec().time().deadlineAt(), job.pausedUntil()));
                lacksRoom = lacksRoom || job.waitingCount() > 0 && mayGetRoom(job, state, now);
            }
        }
        if (lacksRoom) {
            due = Math.max(due, Math.max(lastRepairAt, state.pending().nextAlarm().orElse(0)));
            for (ReservationImage window : image.reservations()) {
                due =
                        Math.max(
                                due,
                                window.spec().durationMillis() > 0
                                        ? window.endAt()
                                        : window.startAt());
            }
        }
        awaitedAt = due > quietSince ? due : awaitedAt;
        return due > quietSince;
    }

    /// No repair helps a job that its queue's limits refuse.
    private boolean lacksRoom(JobImage job) {
        Optional<PendingReason> reason =
                reasons == null
                        ? Optional.empty()
                        : reasons.reasonFor(job.id(), job.spec(), job.avoidNodes());
        return switch (reason.orElseGet(PendingReason.NotEvaluated::new)) {
            case PendingReason.QueueLimit _,
                    PendingReason.UserLimit _,
                    PendingReason.QueueQuota _,
                    PendingReason.QueuePaused _,
                    PendingReason.BudgetExhausted _,
                    LimitReached.UserBudget _ ->
                    false;
            default -> true;
        };
    }

    private boolean mayGetRoom(JobImage job, ClusterState state, long now) {
        return lacksRoom(job)
                && state.pending()
                        .job(job.id())
                        .filter(one -> state.scheduling().windows().neverLeaveTimeFor(one, now))
                        .isEmpty();
    }
}
