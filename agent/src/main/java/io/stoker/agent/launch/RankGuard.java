package io.stoker.agent.launch;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Makes a launcher fail in a rank of `launcher: mpi`, where each rank would start the whole job.
public final class RankGuard {
    /// Is set for the `srun` of such a job, and so for its ranks.
    static final String VARIABLE = "STOKER_MPI_RANKS";

    /// Has no comma, at which Open MPI would cut it.
    public static final String MESSAGE =
            "launcher: mpi has started the ranks already; remove this call or set launcher: batch";

    /// Where the [#PROGRAMS] are, below the agent's tools.
    public static final String FOLDER = "in-mpi-rank";

    public static final List<String> PROGRAMS =
            List.of("mpirun", "mpiexec", "horovodrun", "deepspeed");

    /// For a launcher that is not found through `PATH`: that of Open MPI 5, Open MPI 4 and MPICH
    /// fails on such a value and prints it. Ranks do not read them.
    private static final List<String> SETTINGS =
            List.of("PRTE_MCA_rmaps", "OMPI_MCA_plm", "HYDRA_LAUNCHER");

    private RankGuard() {}

    /// {@return the text of the program that stands in for a launcher}
    public static String program(String name) {
        return "#!/bin/sh\necho 'stoker: %s: %s' >&2\nexit 2\n".formatted(name, MESSAGE);
    }

    /// {@return whether a command with these variables was called by such a rank}
    public static boolean isInRank(Map<String, String> variables) {
        return variables.containsKey(VARIABLE) && variables.containsKey("SLURM_STEP_ID");
    }

    /// {@return what a task with these variables gets in front of its `PATH`; empty for most}
    public static String pathPrefix(Map<String, String> variables, Path tools) {
        return isInRank(variables) ? tools.resolve(FOLDER) + ":" : "";
    }

    /// Guards the tasks of a step, if they are such ranks.
    public static void addTo(Map<String, String> variables, Path tools) {
        if (isInRank(variables)) {
            SETTINGS.forEach(name -> variables.put(name, MESSAGE));
            variables.put("PATH", pathPrefix(variables, tools) + variables.get("PATH"));
        }
    }

    /// Keeps the guard from a job that a rank submits.
    public static void removeFrom(Map<String, String> variables) {
        SETTINGS.forEach(name -> variables.remove(name, MESSAGE));
        variables.computeIfPresent(
                "PATH", (_, path) -> path.replaceAll("(?<=^|:)[^:]*/" + FOLDER + ":", ""));
    }
}
