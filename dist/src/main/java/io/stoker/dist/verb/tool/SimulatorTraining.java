package io.stoker.dist.verb.tool;

import io.stoker.cli.core.ExitCode;
import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.experiment.Simulation;
import io.stoker.simulator.edge.trace.TraceFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs a few short experiments, so that the launcher can record which methods a simulation runs
/// often, and how: the next one need not find out first.
final class SimulatorTraining {

    /// Much work for a cluster with room, since most time is spent there; then one that is too
    /// small, where jobs wait, gangs start and machines fail; then an overloaded one with
    /// backfilling and preemption.
    private static final List<String> EXPERIMENTS =
            List.of(
                    """
                    cluster: {nodes: 1250, gpus: 8, type: H100}
                    workload: {generate: poisson, jobs: 40000, jobsPerMinute: 900, meanDuration: 600s}
                    """,
                    """
                    cluster: {nodes: 32, gpus: 8, type: H100}
                    workload: {generate: poisson, jobs: 5000, jobsPerMinute: 20, meanDuration: 600s, gpus: [1, 2, 4], workers: [1, 1, 2]}
                    order: priority
                    failures: octet
                    """,
                    """
                    cluster: {nodes: 160, gpus: 8, type: H100, racks: 8}
                    workload: {generate: poisson, jobs: 4000, load: 1.2, meanDuration: 1h, sigma: 1.3, sizes: [1, 1, 1, 1, 1, 1, 2, 4, 8, 8, 2x8, 8x8], priorities: [100, 500, 900]}
                    order: priority
                    backfill: easy
                    preemption: priority
                    """);

    private SimulatorTraining() {}

    static int run() {
        Experiments experiments = new Experiments(new TraceFolder(Optional.empty(), Path.of("")));
        for (String text : EXPERIMENTS) {
            Simulation.run(
                    experiments.parse("training", text, "training", Path.of(""), Map.of()),
                    _ -> {});
        }
        return ExitCode.OK;
    }
}
