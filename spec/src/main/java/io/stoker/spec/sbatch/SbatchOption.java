package io.stoker.spec.sbatch;

/// An option that `sbatch` knows.
///
/// @param name its long name, without dashes
/// @param letter its short letter, a space for none
/// @param value whether a value follows
/// @param variable the environment variable that says it too, empty for none
/// @param fate what usually becomes of it
/// @param becomes the key of the job file, or why it means nothing here and what to do instead
public record SbatchOption(
        String name, char letter, Value value, String variable, Fate fate, String becomes) {

    /// Whether a value follows.
    public enum Value {
        NONE,
        NEEDED,
        /// Needed, and repeating the option adds to it.
        LIST,
        /// Only behind an equals sign, or joined to the letter.
        POSSIBLE
    }

    /// {@return the option as people write it, such as `-N, --nodes=VALUE`}
    public String usage() {
        String value =
                switch (this.value) {
                    case NONE -> "";
                    case NEEDED, LIST -> "=VALUE";
                    case POSSIBLE -> "[=VALUE]";
                };
        return (letter == ' ' ? "" : "-" + letter + ", ") + "--" + name + value;
    }
}
