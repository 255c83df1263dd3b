package io.stoker.simulator.report;

/// The part of a run that is measured: after the cluster has filled and before it runs empty. It
/// takes the [Areas] at both ends; what is lost counts when it is lost.
final class SteadySpan {

    private static final long NEVER = Long.MAX_VALUE;

    private final long fromAt;
    private final long untilAt;
    private long nextAt;
    private Areas before = Areas.NONE;
    private Areas after = Areas.NONE;

    private SteadySpan(long fromAt, long untilAt) {
        this.fromAt = fromAt;
        this.untilAt = untilAt;
        this.nextAt = fromAt;
    }

    /// The whole run.
    static SteadySpan whole(long startAt) {
        SteadySpan span = new SteadySpan(startAt, NEVER);
        span.nextAt = NEVER;
        return span;
    }

    /// @param fromAt epoch ms, not before the run begins
    /// @param untilAt later than that
    static SteadySpan between(long fromAt, long untilAt) {
        return new SteadySpan(fromAt, untilAt);
    }

    /// {@return the next end of the span, epoch ms, at which [#mark] wants the areas}
    long nextAt() {
        return nextAt;
    }

    /// Takes note of the areas from the begin of the run to [#nextAt].
    void mark(Areas soFar) {
        if (nextAt == fromAt) {
            before = soFar;
            nextAt = untilAt;
        } else {
            after = soFar;
            nextAt = NEVER;
        }
    }

    /// {@return whether a time lies in it}
    boolean contains(long at) {
        return at >= fromAt && at <= untilAt;
    }

    /// {@return the areas over the span, as far as the run came}
    ///
    /// @param end areas over the whole run
    Areas measured(Areas end) {
        return (after.equals(Areas.NONE) ? end : after).minus(before);
    }

    /// {@return how much of the time between two points lies in it}
    long overlap(long beginAt, long endAt) {
        return Math.max(0, Math.min(endAt, untilAt) - Math.max(beginAt, fromAt));
    }
}
