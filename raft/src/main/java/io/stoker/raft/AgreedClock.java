package io.stoker.raft;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// This machine's wall clock, unless a majority of the members is far from it on one side: then it
/// is theirs. So a member with a wrong clock may lead like any other, and no election waits for it.
///
/// What the others said runs on here with time that nobody sets. A jump of the own clock is
/// therefore caught at its first reading, and a leader that died still has its say. Safe for any
/// thread.
public final class AgreedClock implements InstantSource {

    /// How far clocks of controllers may differ. Far longer than a question is under way.
    public static final long MOST_SKEW_MILLIS = 60_000;

    private final LongSupplier wall;
    private final LongSupplier passing;
    private volatile Others others = new Others(1, List.of());

    /// @param leads by how much each known clock is ahead of the passing time, in ascending order
    private record Others(int majority, List<Long> leads) {}

    /// @param wall the wall clock, epoch milliseconds
    /// @param passing nanoseconds that pass whatever the wall clock is set to
    public AgreedClock(LongSupplier wall, LongSupplier passing) {
        this.wall = wall;
        this.passing = passing;
    }

    /// What another clock showed, in a form that stays true as time passes.
    record Reading(long leadMillis) {}

    /// {@return the reading of a clock that shows `at` now}
    Reading reading(long at) {
        return new Reading(at - passedMillis());
    }

    /// @param members how many there are, with this one and those that never answered
    /// @param readings the newest of each other member
    void heard(int members, List<Reading> readings) {
        others =
                new Others(
                        members / 2 + 1,
                        readings.stream().map(Reading::leadMillis).sorted().toList());
    }

    /// {@return by how much a clock that shows `at` now is ahead of this machine's own}
    long aheadOfOwnMillis(long at) {
        return at - wall.getAsLong();
    }

    @Override
    public long millis() {
        long own = wall.getAsLong();
        Others known = others;
        int spare = known.leads().size() - known.majority();
        if (spare < 0) {
            return own;
        }
        long passed = passedMillis();
        long atMost = passed + known.leads().get(known.majority() - 1);
        long atLeast = passed + known.leads().get(spare);
        if (own - atMost > MOST_SKEW_MILLIS) {
            return atMost;
        }
        return atLeast - own > MOST_SKEW_MILLIS ? atLeast : own;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    /// {@return what is wrong with a controller's clock; empty when it is near enough}
    ///
    /// @param whose what it was compared with
    public static Optional<String> complaint(String controller, long aheadMillis, String whose) {
        return Math.abs(aheadMillis) <= MOST_SKEW_MILLIS
                ? Optional.empty()
                : Optional.of(
                        "clock of controller %s: expected at most %d s from %s, found %d s %s; set all by NTP"
                                .formatted(
                                        controller,
                                        MOST_SKEW_MILLIS / 1_000,
                                        whose,
                                        Math.abs(aheadMillis) / 1_000,
                                        aheadMillis > 0 ? "ahead" : "behind"));
    }

    private long passedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(passing.getAsLong());
    }
}
