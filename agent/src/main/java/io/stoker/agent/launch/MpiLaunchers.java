package io.stoker.agent.launch;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Workload;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.worker.Order;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// `mpirun` and its like, which start one daemon on each node through `srun`. The ranks inherit
/// that daemon's variables.
public final class MpiLaunchers {
    private static final String OPTION = "--external-launcher";

    private static final Pattern DAEMON = Pattern.compile("(.*/)?([op]rted|hydra_\\w+_proxy)");
    private static final Pattern LAUNCHER =
            Pattern.compile("(.*/)?(mpirun|mpiexec|[op]rterun)(\\.(openmpi|mpich|hydra))?");

    private MpiLaunchers() {}

    /// {@return the order of a job with `launcher: mpi` as that of the batch job which it stands
    /// for; any other order unchanged}
    ///
    /// @param argv the job's program and its arguments
    public static Order.StartWorker asBatch(Order.StartWorker order, List<String> argv) {
        JobSpec job = order.spec();
        if (!MpiJob.is(job)) {
            return order;
        }
        if (job.launch().ranksPerWorker() == 0) {
            job =
                    job.withLaunch(
                            new LaunchRules(
                                    LaunchRules.Launcher.BATCH,
                                    Math.max(1, order.allocation().gpuCount())));
        }
        String script =
                "#!/bin/sh\n%s=1 exec srun --mpi=\"${SLURM_MPI_TYPE:-auto}\" --kill-on-bad-exit=%d -- \"$@\"\n"
                        .formatted(RankGuard.VARIABLE, job.failures().killsOnBadExit() ? 1 : 0);
        return order.withSpec(job.withWorkload(new Workload.Script(script, argv)));
    }

    /// Adds what the launchers read in a batch script.
    static void put(Map<String, String> variables) {
        variables.putIfAbsent("OMPI_MCA_plm_slurm_args", OPTION);
        variables.putIfAbsent("HYDRA_LAUNCHER_EXTRA_ARGS", OPTION);
        // `srun` brings the script's variables. MPICH's own copy would replace each node's GPUs
        // and folders with those of the first.
        variables.putIfAbsent("HYDRA_ENV", "none");
    }

    /// {@return whether the program is a launcher's daemon} A script may have replaced the
    /// variables that make its launcher say so.
    public static boolean isDaemon(List<String> argv) {
        return !argv.isEmpty() && DAEMON.matcher(argv.getFirst()).matches();
    }

    /// {@return whether the program is a launcher itself}
    public static boolean isLauncher(List<String> argv) {
        return !argv.isEmpty() && LAUNCHER.matcher(argv.getFirst()).matches();
    }
}
