package io.stoker.model.search;

/// A trial's first value at or after a point at which trials are compared.
///
/// @param number 1 at a tenth of its steps and 2 at a third; where the total is not known, 3 at
///   step 3, 4 at step 9, 5 at step 27, and so on
public record Rung(int number, double value) {
    /// No step is as high as 3 to the power of this.
    public static final int MAX_NUMBER = 42;

    public Rung {
        if (number < 1 || number > MAX_NUMBER) {
            throw new IllegalArgumentException(
                    "rung: expected 1 to %d, found %d".formatted(MAX_NUMBER, number));
        }
    }

    /// {@return the number of the last rung that a step has reached; 0 for none, and at the end}
    ///
    /// @param of steps in all, 0 when it is not known
    public static int numberAt(long step, long of) {
        if (of > 0) {
            return step >= of || step < firstStep(1, of) ? 0 : step < firstStep(2, of) ? 1 : 2;
        }
        int number = 2;
        for (long left = step; left >= 3; left /= 3) {
            number++;
        }
        return step < 3 ? 0 : number;
    }

    /// {@return where rung 1 or 2 begins}
    static long firstStep(int number, long of) {
        return Math.ceilDiv(of, number == 1 ? 10 : 3);
    }
}
