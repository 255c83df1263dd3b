package io.stoker.scheduler.running;

/// Halving over time, in whole numbers: the same on every machine.
public final class HalfLife {

    /// Binary digits behind the point of a factor.
    private static final int DIGITS = 62;

    /// Binary digits of the part of a half-life that is looked at.
    private static final int STEPS = 48;

    private static final long[] ROOTS = roots();

    private HalfLife() {}

    /// {@return the factors of a half, a quarter, an eighth ... of a half-life}. Square roots are
    /// rounded the same everywhere (IEEE 754).
    private static long[] roots() {
        long[] roots = new long[STEPS];
        double root = 0.5;
        for (int i = 0; i < STEPS; i++) {
            root = Math.sqrt(root);
            roots[i] = (long) (root * (1L << DIGITS));
        }
        return roots;
    }

    /// {@return 2^(-passed / halfLife) times 2^62}
    ///
    /// @param passed 0 or more
    /// @param halfLife 1 or more, in the same unit; at most 2^61
    public static long factor(long passed, long halfLife) {
        long whole = passed / halfLife;
        if (whole >= DIGITS) {
            return 0;
        }
        long factor = 1L << DIGITS;
        long rest = passed % halfLife;

        // The binary digits of rest / halfLife, as many a division as fit into a long.
        for (int done = 0; done < STEPS && rest > 0; ) {
            int more = Math.min(STEPS - done, Long.numberOfLeadingZeros(rest) - 1);
            long digits = (rest << more) / halfLife;
            rest = (rest << more) - digits * halfLife;
            done += more;
            for (; digits != 0; digits -= Long.highestOneBit(digits)) {
                factor = high(factor, ROOTS[done - Long.SIZE + Long.numberOfLeadingZeros(digits)]);
            }
        }
        return factor >> whole;
    }

    /// {@return a value times a factor, rounded towards 0}
    public static long times(long value, long factor) {
        return value < 0 ? -times(-value, factor) : high(value, factor);
    }

    private static long high(long value, long factor) {
        return Math.multiplyHigh(value, factor) << (64 - DIGITS) | (value * factor) >>> DIGITS;
    }
}
