package io.stoker.simulator.whatif;

import io.stoker.control.forecast.LaterJob;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.TimeRulesBuilder;
import io.stoker.model.feature.RefusedNodes;
import java.util.List;
import java.util.Optional;

/// The jobs that come while a run goes on.
@FunctionalInterface
public interface Load {

    /// Nobody submits anything.
    Load NONE = _ -> List.of();

    /// Most jobs of a load.
    int MOST_JOBS = 200_000;

    /// {@return the jobs, in the order of their times; the same for the same run}
    ///
    /// @param run counts the runs from 0
    List<LaterJob> jobs(int run);

    /// {@return a job that was submitted once, submitted again so much later: its deadline and its
    /// begin move along; ids of other jobs, reservations and the submitter's own id mean nothing
    /// then and are left out}
    static JobSpec again(JobSpec spec, long laterMillis) {
        TimeRules time = spec.time();
        return RefusedNodes.NONE.applyTo(spec).toBuilder()
                .time(
                        TimeRulesBuilder.builder(time)
                                .deadlineAt(moved(time.deadlineAt(), laterMillis))
                                .beginAt(moved(time.beginAt(), laterMillis))
                                .build())
                .dependencies(DependencyRules.NONE)
                .externalId(Optional.empty())
                .reservation(Optional.empty())
                .held(false)
                .build();
    }

    private static long moved(long at, long laterMillis) {
        return at == 0 ? 0 : at + laterMillis;
    }
}
