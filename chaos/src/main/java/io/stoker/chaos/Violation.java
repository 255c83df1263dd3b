package io.stoker.chaos;

import io.stoker.control.bounds.Invariant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Something that must always hold does not.
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Violation(String what) {
        super(what);
    }

    /// {@return what went wrong in a trial; any exception counts}
    public static Optional<String> of(Runnable trial) {
        try {
            trial.run();
            return Optional.empty();
        } catch (Violation | Invariant.Violation broken) {
            return Optional.of(String.valueOf(broken.getMessage()));
        } catch (RuntimeException bug) {
            Throwable cause = Objects.requireNonNullElse(bug.getCause(), bug);
            return Optional.of(
                    cause
                            + " at "
                            + Stream.of(cause.getStackTrace())
                                    .filter(frame -> frame.getClassName().startsWith("io.stoker"))
                                    .limit(5)
                                    .toList());
        }
    }

    static void require(boolean holds, String text, long first, long second) {
        if (!holds) {
            throw new Violation(text.formatted(first, second));
        }
    }
}
