package io.stoker.control.bounds;

import org.jspecify.annotations.Nullable;

/// Checks of what must always hold. A broken one is our own bug: the replica stops, because going
/// on would spread the damage.
public final class Invariant {

    private Invariant() {}

    public static void require(boolean holds, String message, long first, long second) {
        if (!holds) {
            throw new Violation(message.formatted(first, second));
        }
    }

    /// {@return `value`, which must be there}
    public static <T> T present(@Nullable T value, String message, long first, long second) {
        if (value == null) {
            throw new Violation(message.formatted(first, second));
        }
        return value;
    }

    /// An invariant does not hold.
    public static sealed class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
        }
    }

    /// A command threw while it was applied, and left the state unusable. Every replica fails at
    /// the same command, so all can go back to the state before it and skip it.
    public static final class CommandFailure extends Violation {
        private static final long serialVersionUID = 1;

        public CommandFailure(RuntimeException cause) {
            super(
                    cause instanceof Violation
                            ? String.valueOf(cause.getMessage())
                            : cause.toString());
            initCause(cause);
        }
    }
}
