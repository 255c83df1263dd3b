package io.stoker.agent.launch;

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
