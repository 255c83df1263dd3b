package io.stoker.control.state;

import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.feature.ShellTexts;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.schedule.ScheduleImageBuilder;
import io.stoker.model.schedule.ScheduleSpecBuilder;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceBuilder;
import io.stoker.model.service.ServiceRevisionBuilder;
import java.util.List;

/// Keeps the meaning of stored shell texts when a cluster gets [ClusterFeature#STRICT_SHELL].
/// Revisions keep their numbers, so no replica starts again.
final class ShellTextMigration {
    private ShellTextMigration() {}

    /// Called before the state has the level.
    static void levelRises(ClusterState state, int level) {
        if (state.has(ClusterFeature.STRICT_SHELL) || !ClusterFeature.STRICT_SHELL.isOn(level)) {
            return;
        }
        state.jobs.forEach(job -> migrate(state, job));
        for (ScheduleImage old : state.schedules.image()) {
            JobSpec job = ShellTexts.migrated(old.spec().job());
            state.schedules.store(
                    state,
                    ScheduleImageBuilder.builder(old)
                            .spec(ScheduleSpecBuilder.builder(old.spec()).job(job).build())
                            .build());
        }
        state.services.image().forEach(old -> state.services.store(state, migrated(old)));
    }

    private static void migrate(ClusterState state, Job job) {
        JobSpec spec = ShellTexts.migrated(job.spec);
        if (spec != job.spec) {
            JobEvolver.respecify(state, job, state.parts.share(spec));
            state.largeJobs.changed(state, job);
        }
    }

    private static Service migrated(Service old) {
        List<Service.Revision> revisions =
                old.revisions().stream()
                        .map(one ->
                                ServiceRevisionBuilder.builder(one)
                                        .template(migrated(one.template()))
                                        .build())
                        .toList();
        return ServiceBuilder.builder(old)
                .spec(old.spec().withTemplate(migrated(old.spec().template())))
                .revisions(revisions)
                .build();
    }

    private static ReplicaTemplate migrated(ReplicaTemplate old) {
        return old.withJob(ShellTexts.migrated(old.job()));
    }
}
