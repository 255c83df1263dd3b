package io.stoker.model.cost;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A value over time, in even steps that repeat after the last: a constant, a daily tariff or a
/// measured series. Its area between two times takes constant time.
public final class Curve {

    public static final long HOUR_MILLIS = 3_600_000;

    private final long originAt;
    private final long stepMillis;
    private final double[] values;

    /// The area before each step.
    private final double[] before;

    /// @param originAt when the first step begins, epoch milliseconds
    public Curve(long originAt, long stepMillis, double... values) {
        if (stepMillis < 1 || values.length == 0) {
            throw new IllegalArgumentException(
                    "curve: expected at least one value and a positive step, found %d values every %d ms"
                            .formatted(values.length, stepMillis));
        }
        this.originAt = originAt;
        this.stepMillis = stepMillis;
        this.values = values.clone();
        this.before = new double[values.length + 1];
        for (int i = 0; i < values.length; i++) {
            before[i + 1] = before[i] + values[i] * stepMillis;
        }
    }

    public static Curve constant(double value) {
        return new Curve(0, HOUR_MILLIS, value);
    }

    public long originAt() {
        return originAt;
    }

    public long stepMillis() {
        return stepMillis;
    }

    public List<Double> values() {
        return Arrays.stream(values).boxed().toList();
    }

    public double valueAt(long at) {
        return values[Math.floorMod(Math.floorDiv(at - originAt, stepMillis), values.length)];
    }

    /// {@return when the next step after `at` begins; never for a constant}
    long nextStepAt(long at) {
        return values.length == 1
                ? Long.MAX_VALUE
                : at - Math.floorMod(at - originAt, stepMillis) + stepMillis;
    }

    /// {@return the value times milliseconds, summed between two times}
    public double area(long from, long until) {
        if (values.length == 1) {
            return values[0] * (until - from);
        }
        long length = stepMillis * values.length;
        long cycles =
                Math.floorDiv(until - originAt, length) - Math.floorDiv(from - originAt, length);
        return cycles * before[values.length]
                + withinCycle(until, length)
                - withinCycle(from, length);
    }

    private double withinCycle(long at, long length) {
        long offset = Math.floorMod(at - originAt, length);
        int step = (int) (offset / stepMillis);
        return before[step] + values[step] * (offset % stepMillis);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Curve that
                && originAt == that.originAt
                && stepMillis == that.stepMillis
                && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return Objects.hash(originAt, stepMillis, Arrays.hashCode(values));
    }

    @Override
    public String toString() {
        return "Curve[" + originAt + ", " + stepMillis + ", " + Arrays.toString(values) + "]";
    }
}
