package io.stoker.testing;

import java.util.stream.LongStream;

/// The seeds of property tests. They are fixed, unless `./verify --explore` shifts all of them by
/// the system property `stoker.seed`.
public final class Seeds {

    /// The system property with the shift.
    public static final String PROPERTY = "stoker.seed";

    private Seeds() {}

    /// {@return the seed that stands for `fixed` in this run}
    public static long of(long fixed) {
        return fixed + Long.getLong(PROPERTY, 0);
    }

    /// {@return the seeds that stand for `first` to `last`; the first few in the quick run}
    public static LongStream range(long first, long last) {
        return LongStream.rangeClosed(of(first), of(last))
                .limit(count(Math.toIntExact(last - first + 1)));
    }

    /// {@return how many of `all` seeds or random inputs this run takes}
    public static int count(int all) {
        return FewSeeds.count(all);
    }

    /// {@return whether a test may assert what holds only for all its fixed seeds, such as
    /// coverage}
    public static boolean areFixed() {
        return of(0) == 0 && !FewSeeds.active();
    }
}
