package io.stoker.scheduler.rule;

import io.stoker.model.FeatureLevel;
import io.stoker.model.QueueSpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.reservation.PromisedPlaces;
import io.stoker.scheduler.reservation.Windows;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.running.Tenants;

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

    boolean isCurrentLevel() {
        return featureLevel >= FeatureLevel.RULES;
    }

    boolean hasLimits() {
        return isCurrentLevel() && tenants().anyLimit();
    }

    boolean hasQuotas() {
        return isCurrentLevel() && tenants().anyQuota();
    }
}
