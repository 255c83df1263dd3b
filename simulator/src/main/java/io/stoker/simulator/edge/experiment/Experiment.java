package io.stoker.simulator.edge.experiment;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.simulator.shell.World;
import io.stoker.simulator.workload.ArrivalSource;
import java.util.List;
import java.util.Optional;

/// An experiment that was read and can be run. Safe to run on several threads at once.
///
/// @param name for people
/// @param world the cluster, its policies and what is assumed about it
/// @param shuffleNodes whether nodes join in an order that the seed draws: node order decides ties
/// @param workload the jobs, for a seed
/// @param warmUpMillis from when on to measure, until the last job comes; 0 for the whole run
/// @param repack present for the idealised engine of [io.stoker.simulator.repack], which then runs
///   instead of the brain
/// @param notices what people should know about the inputs, such as rows that were left out
@RecordBuilder
public record Experiment(
        String name,
        World world,
        boolean shuffleNodes,
        ArrivalSource workload,
        long warmUpMillis,
        Optional<RepackKeys> repack,
        List<String> notices) {
    public Experiment {
        notices = List.copyOf(notices);
    }

    /// {@return the same experiment with another seed}
    public Experiment withSeed(long value) {
        World other = world.toBuilder().seed(value).build();
        return ExperimentBuilder.builder(this).world(other).build();
    }
}
