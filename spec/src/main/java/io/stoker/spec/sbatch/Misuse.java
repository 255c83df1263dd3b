package io.stoker.spec.sbatch;

/// Something a script asks for that is wrong, in words for its author: where, what was expected,
/// what was found.
public final class Misuse extends Exception {
    private static final long serialVersionUID = 1;

    private final String complaint;

    /// @param message what is wrong
    public Misuse(String message) {
        this(message, "");
    }

    Misuse(String message, String complaint) {
        super(message);
        this.complaint = complaint;
    }

    /// {@return what `getopt` says of it; empty when the options are well formed}
    public String complaint() {
        return complaint;
    }

    static Misuse of(GivenOption given, String expected) {
        return new Misuse(
                "%s: --%s: expected %s, found %s"
                        .formatted(
                                given.origin(),
                                given.option().name(),
                                expected,
                                given.value().isEmpty() ? "nothing" : given.value()));
    }

    /// {@return what is wrong}
    public String words() {
        return String.valueOf(getMessage());
    }
}
