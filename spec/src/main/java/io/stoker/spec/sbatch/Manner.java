package io.stoker.spec.sbatch;

/// How a submission itself goes, apart from the job.
///
/// @param waits whether to wait for the job's end
/// @param parsable whether to print the id alone
/// @param testOnly whether to say when it would start, and submit nothing
/// @param quiet whether to print nothing but errors
public record Manner(boolean waits, boolean parsable, boolean testOnly, boolean quiet) {

    /// Says the job's id and where it can be followed.
    public static final Manner USUAL = new Manner(false, false, false, false);

    /// {@return what `sbatch` prints of a new job}
    public String receipt(String id) {
        return parsable ? id + "\n" : quiet ? "" : "Submitted batch job " + id + "\n";
    }
}
