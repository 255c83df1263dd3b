package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.StopRules;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.reservation.PromisedPlace;
import java.util.List;
import java.util.function.ToLongFunction;

/// A use of the cluster that the rules judge.
///
/// @param places how many workers and spares it adds
/// @param fromAt the earliest start, epoch ms
/// @param delayMillis how much later it may start, because others must stop first
/// @param runMillis how long it is expected to run; 0 when that is unknown
/// @param maxMillis how long it may hold its place; 0 for no limit
public record Run(
        Kind kind,
        long jobId,
        JobSpec spec,
        int places,
        long fromAt,
        long delayMillis,
        long runMillis,
        long maxMillis) {

    /// A run that may take its job's whole time limit.
    public Run(
            Kind kind,
            long jobId,
            JobSpec spec,
            int places,
            long fromAt,
            long delayMillis,
            long runMillis) {
        this(
                kind,
                jobId,
                spec,
                places,
                fromAt,
                delayMillis,
                runMillis,
                StopRules.maxHeldMillis(spec));
    }

    public enum Kind {
        /// A gang takes free room.
        START,
        /// A place is kept for a gang until its holders have stopped.
        CLAIM,
        /// A gang takes the place that was kept for it.
        CLAIMED_START,
        /// Workers join a running gang.
        GROWTH
    }

    /// {@return the start of the whole gang}
    public static Run start(PendingJob job, long at) {
        return of(Kind.START, job, at, 0);
    }

    public static Run claim(PendingJob job, long at, long delayMillis) {
        return of(Kind.CLAIM, job, at, delayMillis);
    }

    public static Run claimedStart(PendingJob job, long at) {
        return of(Kind.CLAIMED_START, job, at, 0);
    }

    private static Run of(Kind kind, PendingJob job, long at, long delayMillis) {
        return new Run(
                kind,
                job.jobId(),
                job.spec(),
                job.spec().places(),
                at,
                delayMillis,
                job.remainingMillis());
    }

    /// {@return the claim of a gang that is stopped now} Its last checkpoint may fail, so the
    /// longer run counts.
    public static Run move(RunningGang gang, long at, long delayMillis) {
        PendingJob saved = gang.job().afterStop(gang.runsSince(at), at);
        return claim(
                saved.remainingMillis() > gang.job().remainingMillis() ? saved : gang.job(),
                at,
                delayMillis);
    }

    /// {@return the start of as much of a gang as still holds a place}
    static Run held(RunningGang gang, long at) {
        Run run = start(gang.job(), at).withPlaces(gang.held().size());
        JobSpec spec = run.spec();
        if (spec.roles().isEmpty()
                || run.places() == spec.workers()
                || !spec.workload().standsForPods()) {
            return run;
        }
        // Roles count whole, but pods leave one by one.
        List<Role> rest =
                gang.held().stream()
                        .map(one -> new Role("rank-" + one.rank(), 1, spec.workerOf(one.rank())))
                        .toList();
        return new Run(
                Kind.START,
                run.jobId(),
                spec.toBuilder().roles(rest).workers(rest.size()).build(),
                rest.size(),
                at,
                0,
                run.runMillis(),
                StopRules.maxHeldMillis(spec));
    }

    static Run promised(PromisedPlace slot, long now) {
        return new Run(
                Kind.START,
                slot.jobId(),
                slot.spec(),
                slot.place().size(),
                Math.max(now, slot.startAt()),
                0,
                slot.spec().time().estimateMillis());
    }

    public static Run growth(RunningGang gang, int workers, long at) {
        long end = gang.goneBy(at);
        long latest = gang.goneAtLatest(at);
        return new Run(
                Kind.GROWTH,
                gang.jobId(),
                gang.job().spec(),
                workers,
                at,
                0,
                end == RunningGang.UNKNOWN_END ? 0 : end - at,
                latest == RunningGang.UNKNOWN_END ? 0 : latest - at);
    }

    public Run withPlaces(int count) {
        return count == places
                ? this
                : new Run(kind, jobId, spec, count, fromAt, delayMillis, runMillis, maxMillis);
    }

    public Run withSpec(JobSpec value) {
        return value == spec
                ? this
                : new Run(kind, jobId, value, places, fromAt, delayMillis, runMillis, maxMillis);
    }

    public Run withRunMillis(long millis) {
        return new Run(kind, jobId, spec, places, fromAt, delayMillis, millis, maxMillis);
    }

    /// {@return how many running jobs it adds}
    int jobs() {
        return kind == Kind.GROWTH ? 0 : 1;
    }

    /// {@return the sum of an amount over its places}
    long total(ToLongFunction<WorkerRequest> amount) {
        return spec.roles().isEmpty()
                ? places * amount.applyAsLong(spec.worker())
                : spec.roles().stream()
                        .mapToLong(role -> role.workers() * amount.applyAsLong(role.worker()))
                        .sum();
    }

    long gpuMilli() {
        return spec.roles().isEmpty() ? spec.gpuMilliOf(places) : spec.totalGpuMilli();
    }
}
