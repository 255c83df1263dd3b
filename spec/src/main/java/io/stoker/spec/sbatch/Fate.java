package io.stoker.spec.sbatch;

import java.util.Locale;

/// What becomes of an option.
public enum Fate {
    /// It has a key of the same meaning in the job file, or a verb does the same.
    MAPPED,
    /// The nearest thing is asked for; the note says how it differs.
    APPROXIMATED,
    /// It changes nothing here, and no program can tell.
    IGNORED,
    /// The job would not be what was asked for. Refused by name, unless one is lenient.
    REFUSED;

    /// {@return the word people read}
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
