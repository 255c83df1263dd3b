package io.stoker.spec.sbatch;

/// The values of `srun --mpi`. `auto` is Stoker's own, and offers both protocols.
public final class MpiTypes {
    /// The worker's variable that holds its node's `mpiDefault`.
    public static final String DEFAULT_VARIABLE = "STOKER_MPI_DEFAULT";

    /// What `--mpi=list` prints, in Slurm's words.
    public static final String LIST =
            """
            MPI plugin types are...
            \tnone
            \tpmi2
            \tpmix
            specific pmix plugin versions available: pmix_v3,pmix_v4,pmix_v5
            """;

    static final String NAMES = "pmix, pmi2, auto or none";

    private MpiTypes() {}

    static boolean isKnown(String value) {
        return value.matches("pmix(_v[1-9])?|pmi2|auto|none|openmpi");
    }

    /// {@return `pmix`, `pmi2`, `auto` or `none`}
    public static String require(String field, String value) throws Misuse {
        if (!isKnown(value)) {
            throw new Misuse("%s: expected %s, found '%s'".formatted(field, NAMES, value));
        }
        // Slurm reads the name of its former plugin as none.
        return value.equals("openmpi") ? "none" : value.replaceFirst("_v.", "");
    }
}
