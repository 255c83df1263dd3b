package io.stoker.spec.sbatch;

/// Something a script asks for that is wrong, in words for its author: where, what was expected,
/// what was found.
public final class Misuse extends Exception {
    private static final long serialVersionUID = 1;

    private final String complaint;
    private final boolean suggests;

    /// @param message what is wrong
    public Misuse(String message) {
        this(message, "");
    }

    Misuse(String message, String complaint) {
        this(message, complaint, false);
    }

    Misuse(String message, String complaint, boolean suggests) {
        super(message);
        this.suggests = suggests;
        this.complaint = complaint;
    }

    /// {@return what `getopt` says of it; empty when the options are well formed}
    public String complaint() {
        return complaint;
    }

    /// {@return whether the message suggests a similar option}
    public boolean suggests() {
        return suggests;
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
