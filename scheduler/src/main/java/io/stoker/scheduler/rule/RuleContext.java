package io.stoker.scheduler.rule;

import io.stoker.model.FeatureLevel;
import io.stoker.model.QueueSpec;
import io.stoker.model.ReservationImage;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.reservation.PromisedPlaces;
import io.stoker.scheduler.reservation.Windows;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.running.Tenants;
import java.util.Collection;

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
        int featureLevel,
        long now) {
    Tenants tenants() {
        return running.tenants();
    }

    QueueSpec queue(Run run) {
        return tenants().spec(run.spec().queue());
    }

    /// {@return each reservation at its first time that ends after `at`}
    Collection<ReservationImage> windowsAfter(long at) {
        return at <= now
                ? windows.all()
                : windows.all().stream().map(window -> windows.endingAfter(window, at)).toList();
    }

    RuleContext withoutPromises() {
        return new RuleContext(
                free, running, windows, new PromisedPlaces(), preempts, featureLevel, now);
    }

    boolean isCurrentLevel() {
        return featureLevel >= FeatureLevel.RULES;
    }

    /// What a cluster must use for a rule to matter, so that an unused rule costs nothing.
    enum When {
        ALWAYS,
        RESERVATIONS,
        MISSING_CAPABILITIES,
        REFUSED_NODES,
        PROMISES,
        POWER_BUDGETS,
        LIMITS,
        QUOTAS,
        RECLAIM
    }

    boolean uses(When when) {
        return switch (when) {
            case ALWAYS -> true;
            case RESERVATIONS -> windows.anyReserved();
            case MISSING_CAPABILITIES -> isCurrentLevel() && !free.lacking().isEmpty();
            case REFUSED_NODES ->
                    featureLevel >= FeatureLevel.ACCOUNTS && windows.selections().anyRefused();
            case PROMISES -> !promised.isEmpty();
            case POWER_BUDGETS -> free.power().active();
            case LIMITS -> isCurrentLevel() && tenants().anyLimit();
            case QUOTAS -> isCurrentLevel() && tenants().anyQuota();
            case RECLAIM -> preempts && uses(When.QUOTAS);
        };
    }
}
