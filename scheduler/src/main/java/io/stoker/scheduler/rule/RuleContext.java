package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.reservation.PromisedPlaces;
import io.stoker.scheduler.reservation.Windows;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.running.Tenants;
import io.stoker.scheduler.running.UnusableGpus;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/// What rules read. All of it follows from the journal, so every replica gets the same answers.
///
/// @param preempts whether the policy stops gangs for others
/// @param featureLevel a journal is replayed with the rules of the level at which it was written
public record RuleContext(
        FreeIndex free,
        RunningJobs running,
        Windows windows,
        PromisedPlaces promised,
        boolean preempts,
        boolean lendsUnassigned,
        int featureLevel,
        long now) {
    Tenants tenants() {
        return running.tenants();
    }

    NodeOwners owners() {
        return windows.selections().owners();
    }

    /// {@return thousandths of GPUs on all nodes, open or not}
    long capacityGpuMilli() {
        long sum = 0;
        for (Realm realm : Realm.values()) {
            sum += free.capacityGpuMilli(realm);
        }
        return sum;
    }

    UnusableGpus unusable() {
        return running.unusable(free);
    }

    /// Before level 15, reservations and budgets trusted a job's expected run time.
    private boolean usesLimits() {
        return ClusterFeature.RUN_TIME_OVERRUNS.isOn(featureLevel);
    }

    /// {@return when the run is gone at the latest; `Long.MAX_VALUE` when that is unknown} A job
    /// without a limit is stopped if it outlasts its expected run time and a reservation needs its
    /// place.
    long untilAt(Run run) {
        long millis = budgetMillis(run);
        long stop = usesLimits() && run.maxMillis() == 0 ? StopRules.longStopMillis(run.spec()) : 0;
        return millis == 0 ? Long.MAX_VALUE : run.fromAt() + run.delayMillis() + millis + stop;
    }

    /// {@return the time that a budget sets aside for a run; 0 for none}
    long budgetMillis(Run run) {
        return usesLimits() && run.maxMillis() > 0
                ? Math.max(run.maxMillis(), run.runMillis())
                : run.runMillis();
    }

    /// {@return the same for all of a job's run time}
    long budgetMillis(JobSpec job) {
        return usesLimits() ? job.time().longestMillis() : job.time().estimateMillis();
    }

    /// {@return until when a budget sets time aside for a gang; [RunningGang#UNKNOWN_END] for none}
    long budgetEnd(RunningGang gang) {
        long latest = usesLimits() ? gang.goneAtLatest(now) : RunningGang.UNKNOWN_END;
        return latest == RunningGang.UNKNOWN_END ? gang.goneBy(now) : latest;
    }

    /// {@return the queues with limits or budgets that the run is charged to, the nearest first}
    List<QueueSpec> limiting(Run run) {
        return tenants().tree().limiting(run.spec().queue());
    }

    QueueSpec queue(Run run) {
        return tenants().spec(run.spec().queue());
    }

    /// {@return the workers that a growth joins; none for other runs}
    List<Allocation> members(Run run) {
        return run.kind() == Run.Kind.GROWTH
                ? running.ofJob(run.jobId()).map(RunningGang::members).orElse(List.of())
                : List.of();
    }

    BitSet nodesExcept(int... kept) {
        var nodes = new BitSet();
        nodes.set(0, free.nodeLimit());
        IntStream.of(kept).forEach(nodes::clear);
        return nodes;
    }

    RuleContext withoutPromises() {
        return new RuleContext(
                free,
                running,
                windows,
                new PromisedPlaces(),
                preempts,
                lendsUnassigned,
                featureLevel,
                now);
    }

    boolean isCurrentLevel() {
        return ClusterFeature.SCHEDULING_RULES.isOn(featureLevel);
    }

    boolean countsExclusiveDomainsAsGuests() {
        return ClusterFeature.EXCLUSIVE_GUESTS.isOn(featureLevel);
    }

    /// What a cluster must use for a rule to matter, so that an unused rule costs nothing.
    enum When {
        ALWAYS,
        HARDWARE,
        PORTS_DOWN,
        RESERVATIONS,
        MISSING_CAPABILITIES,
        REFUSED_NODES,
        PROMISES,
        POWER_BUDGETS,
        LIMITS,
        BUDGETS,
        QUOTAS,
        RECLAIM,
        OWNERS,
        ONLY_USERS,
        SHARES
    }

    boolean uses(When when) {
        return switch (when) {
            case ALWAYS -> true;
            case HARDWARE -> free.hardware().isEnabled();
            case PORTS_DOWN -> !free.hardware().portsDown().isEmpty();
            case RESERVATIONS -> windows.anyReserved();
            case MISSING_CAPABILITIES -> isCurrentLevel() && !free.lacking().isEmpty();
            case REFUSED_NODES ->
                    ClusterFeature.REFUSED_NODES.isOn(featureLevel)
                            && windows.selections().anyRefused();
            case ONLY_USERS ->
                    !free.hardware().onlyUsers().isEmpty()
                            && ClusterFeature.JOB_ACCOUNTS.isOn(featureLevel);
            case OWNERS -> !owners().isEmpty();
            case PROMISES -> !promised.isEmpty();
            case POWER_BUDGETS -> free.power().active();
            case LIMITS -> isCurrentLevel() && tenants().anyLimit();
            case BUDGETS -> isCurrentLevel() && tenants().anyBudget();
            case QUOTAS -> isCurrentLevel() && tenants().anyQuota();
            case SHARES -> ClusterFeature.QUOTA_SHARES.isOn(featureLevel) && uses(When.QUOTAS);
            case RECLAIM -> preempts && uses(When.QUOTAS);
        };
    }
}
