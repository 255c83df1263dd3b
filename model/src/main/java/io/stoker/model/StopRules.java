package io.stoker.model;

import java.util.TreeMap;

/// How a worker is asked to save and to stop.
///
/// @param checkpointSignal name of the signal that asks ranks to save, such as `USR1`; [#NO_SIGNAL]
///   when they look for notices themselves; empty when the job cannot save
/// @param graceMillis time between the notice and KILL
/// @param leadMillis how long before its time limit a job is asked to save, 0 for never
public record StopRules(String checkpointSignal, long graceMillis, long leadMillis) {

    /// The job reads its notice file, and gets no signal.
    public static final String NO_SIGNAL = "NONE";

    /// TERM, five seconds, KILL.
    public static final StopRules DEFAULT = new StopRules("", 5_000);

    public static final long LONGEST_MILLIS = 86_400_000;

    public StopRules {
        if (graceMillis < 0 || graceMillis > LONGEST_MILLIS) {
            throw new IllegalArgumentException(
                    "stop.grace: expected 0 to 24 hours, found " + graceMillis + " ms");
        }
        if (leadMillis < 0 || leadMillis > LONGEST_MILLIS) {
            throw new IllegalArgumentException(
                    "checkpoint.lead: expected 0 to 24 hours, found " + leadMillis + " ms");
        }
    }

    /// Rules for a job that is not asked to save before its time limit.
    public StopRules(String checkpointSignal, long graceMillis) {
        this(checkpointSignal, graceMillis, 0);
    }

    /// {@return whether the job can be asked to save}
    public boolean savesOnNotice() {
        return !checkpointSignal.isEmpty();
    }

    /// {@return the longest time from the end of an attempt until its workers are killed}
    public static long stopMillis(JobSpec job) {
        return ReplicaTemplate.drainMillis(job) + job.stop().graceMillis();
    }

    /// {@return the job with a grace period and a drain time of at most `maxMillis` each}
    public static JobSpec cut(JobSpec job, long maxMillis) {
        StopRules stop = job.stop();
        JobSpec cut =
                stop.graceMillis <= maxMillis
                        ? job
                        : job.withStop(
                                new StopRules(stop.checkpointSignal, maxMillis, stop.leadMillis));
        if (ReplicaTemplate.drainMillis(job) <= maxMillis) {
            return cut;
        }
        var labels = new TreeMap<>(job.labels());
        labels.put(ReplicaTemplate.DRAIN, Long.toString(maxMillis));
        return cut.withLabels(labels);
    }

    /// {@return the part of [#stopMillis] that plans count} The default grace period is left out,
    /// so that a limit of one hour fits a gap of one hour.
    public static long longStopMillis(JobSpec job) {
        return Math.max(0, stopMillis(job) - DEFAULT.graceMillis);
    }

    /// {@return how long an attempt may hold its place; 0 without a time limit}
    public static long maxHeldMillis(JobSpec job) {
        long limit = job.time().limitMillis();
        return limit == 0 ? 0 : limit + longStopMillis(job);
    }
}
