package io.stoker.dist.verb.tool;

import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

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
                    workload: {trace: jobs.csv}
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

    static int run(CommandTree tree, Session session) throws IOException {
        Path folder = Files.createTempDirectory("stoker-training");
        Path trace = Files.writeString(folder.resolve("jobs.csv"), trace());
        Path file = folder.resolve("experiment.yaml");
        try {
            int worst = ExitCode.OK;
            for (int i = 0; i < EXPERIMENTS.size(); i++) {
                Files.writeString(file, EXPERIMENTS.get(i));
                List<String> words =
                        List.of("simulate", file.toString(), "-o", i == 0 ? "json" : "table");
                worst = Math.max(worst, tree.run(words, session));
            }
            return worst;
        } finally {
            Files.deleteIfExists(file);
            Files.delete(trace);
            Files.delete(folder);
        }
    }

    /// {@return 900 jobs a minute, of 10 minutes on average}
    private static String trace() {
        var rows = new StringBuilder("submit_s,gpus,duration_s\n");
        var draws = new Random(1);
        for (int i = 0; i < 40_000; i++) {
            rows.append(i / 15).append(",1,").append(1 + (int) (600 * draws.nextExponential()));
            rows.append('\n');
        }
        return rows.toString();
    }
}
