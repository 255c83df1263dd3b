package io.stoker.spec.sbatch;

/// An option that somebody gave.
///
/// @param value empty for an option without one
/// @param origin where it stands, such as `line 3` or `SBATCH_PARTITION`
record GivenOption(SbatchOption option, String value, String origin) {

    /// {@return the option with its value, such as `--nodes=2`}
    String text() {
        return "--" + option.name() + (value.isEmpty() ? "" : "=" + value);
    }
}
