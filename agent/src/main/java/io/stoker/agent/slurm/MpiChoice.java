package io.stoker.agent.slurm;

import io.stoker.protocol.proto.StepMpi;
import io.stoker.protocol.proto.StepStart;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.MpiTypes;
import io.stoker.spec.sbatch.SrunOptions;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Chooses the MPI type of a step: by `--mpi`, else `SLURM_MPI_TYPE`, else the node's `mpiDefault`,
/// else by its program.
final class MpiChoice {
    static final String TIMEOUT = "SLURM_PMIX_TIMEOUT";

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
        MpiPrograms.Use use =
                new MpiPrograms(
                                Path.of("/proc", Long.toString(ask.pid()), "root"),
                                ask.directory().resolve(request.directory().orElse("")),
                                ask.environment().getOrDefault("PATH", ""),
                                ask.files())
                        .use(line.argv());
        if (asked.isEmpty() && use == MpiPrograms.Use.NONE) {
            return part;
        }
        String timeout = ask.environment().getOrDefault(TIMEOUT, "1");
        if (!timeout.matches("[1-9]\\d{0,7}")) {
            throw new Misuse(
                    "%s: expected seconds from 1 to 99999999, found '%s'"
                            .formatted(TIMEOUT, timeout));
        }
        StepMpi.Builder mpi =
                StepMpi.newBuilder()
                        .setType(asked.orElse("auto"))
                        .setLinked(use == MpiPrograms.Use.CERTAIN)
                        .addAllNodes(Collections.nCopies(request.taskCount(), 0));
        request.tasks()
                .forEach((worker, tasks) -> {
                    tasks.forEach(task -> mpi.setNodes(task, mpi.getHostsCount()));
                    mpi.addHosts(hosts.get(worker));
                });
        StepStart.Builder all = part.toBuilder().setMpi(mpi);
        if (mpi.getType().equals("auto")) {
            // MPICH refuses to choose between two protocols. The script's own value follows, and
            // wins.
            all.addEnvironment("MPIR_CVAR_PMI_VERSION=1");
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
