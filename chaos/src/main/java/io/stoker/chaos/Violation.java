package io.stoker.chaos;

/// Something that must always hold does not.
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    Violation(String what) {
        super(what);
    }

    static void require(boolean holds, String text, long first, long second) {
        if (!holds) {
            throw new Violation(text.formatted(first, second));
        }
    }
}
