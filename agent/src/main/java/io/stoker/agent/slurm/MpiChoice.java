package io.stoker.agent.slurm;

import io.stoker.protocol.proto.StepMpi;
import io.stoker.protocol.proto.StepStart;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.MpiTypes;
import io.stoker.spec.sbatch.SrunOptions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Chooses the MPI type of a step: by `--mpi`, else `SLURM_MPI_TYPE`, else the node's `mpiDefault`.
/// Without any, MPI fails to start in a step of several tasks, where each would be rank 0 of 1.
final class MpiChoice {
    static final String TIMEOUT = "SLURM_PMIX_TIMEOUT";

    /// Open MPI fails on a namespace without a rank. A PMIx server replaces the value, also that of
    /// an `mpirun` inside a task. MPICH refuses to choose between two protocols. The script's own
    /// values follow, and win.
    private static final List<String> UNTIL_PMIX_IS_SERVED =
            List.of("PMIX_NAMESPACE=no-mpi-server", "MPIR_CVAR_PMI_VERSION=1");

    /// MPICH prints this host, unless `mpiexec` has given it `PMI_FD`. The spaces keep it from DNS.
    /// PyTorch, Lightning and Accelerate read none of these three variables.
    private static final String NO_PMI = "PMI_PORT=the MPI server; add --mpi=auto to srun:1";

    private MpiChoice() {}

    /// {@return the part, with what its MPI server must know if it has one}
    ///
    /// @param hosts name of each worker's node, in the order of the gang
    static StepStart addTo(
            StepStart part, Ask ask, SrunOptions line, SrunRequest request, List<String> hosts)
            throws Misuse {
        Optional<String> asked = asked(line, ask.environment(), request.startsRanks());
        if (asked.map("none"::equals).orElse(request.taskCount() == 1)) {
            return part;
        }
        if (asked.isEmpty()) {
            return part.toBuilder()
                    .addAllEnvironment(UNTIL_PMIX_IS_SERVED)
                    .addEnvironment(NO_PMI)
                    .build();
        }
        String timeout = ask.environment().getOrDefault(TIMEOUT, "1");
        if (!timeout.matches("[1-9]\\d{0,7}")) {
            throw new Misuse(
                    "%s: expected seconds from 1 to 99999999, found '%s'"
                            .formatted(TIMEOUT, timeout));
        }
        StepMpi.Builder mpi =
                StepMpi.newBuilder()
                        .setType(asked.get())
                        .addAllNodes(Collections.nCopies(request.taskCount(), 0));
        request.tasks()
                .forEach((worker, tasks) -> {
                    tasks.forEach(task -> mpi.setNodes(task, mpi.getHostsCount()));
                    mpi.addHosts(hosts.get(worker));
                });
        StepStart.Builder all = part.toBuilder().setMpi(mpi);
        if (mpi.getType().equals("auto")) {
            all.addAllEnvironment(UNTIL_PMIX_IS_SERVED);
        }
        return all.build();
    }

    private static Optional<String> asked(
            SrunOptions line, Map<String, String> script, boolean startsRanks) throws Misuse {
        if (startsRanks) {
            return Optional.of("none");
        }
        for (String source : List.of("--mpi", "SLURM_MPI_TYPE", MpiTypes.DEFAULT_VARIABLE)) {
            String value =
                    source.equals("--mpi")
                            ? line.text("mpi").orElse("")
                            : script.getOrDefault(source, "");
            if (!value.isEmpty()) {
                return Optional.of(MpiTypes.require(source, value));
            }
        }
        return Optional.empty();
    }
}
