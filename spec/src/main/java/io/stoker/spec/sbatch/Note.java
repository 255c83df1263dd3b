package io.stoker.spec.sbatch;

/// What became of something that a script asks for.
///
/// @param fate never [Fate#REFUSED], unless one was lenient: then it was left out
/// @param origin where it stands, such as `line 3`
/// @param what the option as it was given
/// @param becomes the key of the job file, or what differs, or why it means nothing
/// @param warns whether a submission prints it without being asked to explain
public record Note(Fate fate, String origin, String what, String becomes, boolean warns) {

    /// A note that only an explanation prints.
    public Note(Fate fate, String origin, String what, String becomes) {
        this(fate, origin, what, becomes, false);
    }

    public static Note warning(String origin, String what, String becomes) {
        return new Note(Fate.APPROXIMATED, origin, what, becomes, true);
    }
}
