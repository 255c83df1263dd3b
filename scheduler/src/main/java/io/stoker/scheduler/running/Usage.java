package io.stoker.scheduler.running;

import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.cost.Holding;
import io.stoker.model.cost.Meter;
import io.stoker.model.cost.Prices;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.image.UsageImage;
import io.stoker.model.queue.QueueSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// What a queue has used: a decayed average of what it held, and what it spent of its budget.
///
/// The average `A` follows what is held, `r`, with the half-life `h`:
///
/// ```
/// A(t + d) = r + (A(t) - r) x 2^(-d / h)
/// ```
///
/// which is the usual decayed usage, `U <- U x 2^(-d / h) + GPU-seconds` (Slurm's multifactor
/// priority, Kueue's admission fair sharing), over `h / ln 2`, so that a queue that holds 8 GPUs
/// for ever has an average of 8. It is brought up to date when what is held changes, by the time of
/// the journal's entry, in whole numbers with 20 binary digits behind the point: replicas and
/// replays agree to the last digit.
///
/// Worked example: a half-life of 1 h. A queue holds 8 GPUs for an hour: its average is 4. It holds
/// nothing for another hour: 2.
///
/// What is spent is exact: GPUs times the time they were held since the window began. It includes
/// the queues below; the average does not.
///
/// Mutable, one writer.
final class Usage {

    static final int SHIFT = 20;

    private long at;
    private final long[] averages = new long[UsageImage.AVERAGES];
    private long spent;
    private long spentMicroDollars;

    /// {@return whether nothing was ever held}
    boolean isNone() {
        return at == 0;
    }

    long at() {
        return at;
    }

    /// {@return whether everything up to this time is counted}
    boolean isSettled(long now) {
        return at != 0 && now <= at;
    }

    /// Counts what was held since the last time.
    ///
    /// @param held by realm and resource, in the order of the averages
    /// @param heldGpuMilli GPUs held in all realms
    void settle(long now, long[] held, long heldGpuMilli, QueueSpec queue, long halfLifeMillis) {
        if (at == 0) {
            at = now;
        }
        if (isSettled(now)) {
            return;
        }
        spent = spentAt(now, heldGpuMilli, queue);
        if (halfLifeMillis > 0) {
            long factor = HalfLife.factor(now - at, halfLifeMillis);
            for (int i = 0; i < averages.length; i++) {
                averages[i] = averageAt(i, held[i], factor);
            }
        }
        at = now;
    }

    private long averageAt(int i, long held, long factor) {
        long target = held << SHIFT;
        return target == averages[i]
                ? target
                : target + HalfLife.times(averages[i] - target, factor);
    }

    /// {@return the averages at a time, in what is held, without counting anything}
    long[] averagesAt(long now, long[] held, long halfLifeMillis) {
        long[] then = new long[averages.length];
        if (halfLifeMillis > 0 && at > 0) {
            long factor = HalfLife.factor(Math.max(0, now - at), halfLifeMillis);
            for (int i = 0; i < then.length; i++) {
                then[i] = averageAt(i, held[i], factor) >> SHIFT;
            }
        }
        return then;
    }

    /// Adds to amounts that are held their averages at a time, from the average `first` on.
    void addAverages(long now, int first, long[] held, long halfLifeMillis) {
        long factor = HalfLife.factor(Math.max(0, now - at), halfLifeMillis);
        for (int i = 0; i < held.length; i++) {
            held[i] += averageAt(first + i, held[i], factor) >> SHIFT;
        }
    }

    /// {@return one amount that is held, plus its average at a time}
    long withAverage(long now, int average, long held, long halfLifeMillis) {
        if (isNone() || halfLifeMillis <= 0) {
            return held;
        }
        // Nothing has decayed within the millisecond of the last count.
        long then =
                now <= at
                        ? averages[average]
                        : averageAt(average, held, HalfLife.factor(now - at, halfLifeMillis));
        return held + (then >> SHIFT);
    }

    /// {@return GPU-milliseconds, in thousandths, held in the window that `now` lies in}
    long spentAt(long now, long heldGpuMilli, QueueSpec queue) {
        if (!queue.hasBudget() || at == 0) {
            return 0;
        }
        return spentAt(now, queue.budgetWindowMillis(), at, spent, heldGpuMilli);
    }

    /// {@return the same for an account that had spent so much at a time, and has held so much
    /// since}
    static long spentAt(long now, long window, long at, long spent, long heldGpuMilli) {
        long began = BudgetWindow.start(window, now);
        return at < began
                ? heldGpuMilli * (now - began)
                : spent + heldGpuMilli * Math.max(0, now - at);
    }

    /// Counts the cost of what was held since the last time; to be called before [#settle].
    void charge(long now, Collection<Meter> held, Prices prices, QueueLimits limits) {
        spentMicroDollars = microDollarsAt(now, held, prices, limits);
    }

    /// {@return the cost of what was held in the window that `now` lies in}
    long microDollarsAt(long now, Collection<Meter> held, Prices prices, QueueLimits limits) {
        if (!limits.hasBudget() || at == 0) {
            return 0;
        }
        long began = limits.windowStart(now);
        long sum = at < began ? 0 : spentMicroDollars;
        for (Meter meter : held) {
            sum += prices.cost(meter.holding(Math.max(at, began)), now).microDollars();
        }
        return sum;
    }

    /// Takes back what a holding has spent; to be called after [#settle].
    void refund(Holding unused, QueueSpec queue, Prices prices) {
        if (queue.hasBudget()) {
            long inWindow =
                    at
                            - Math.max(
                                    unused.fromAt(),
                                    BudgetWindow.start(queue.budgetWindowMillis(), at));
            spent = Math.max(0, spent - unused.gpuMilli() * inWindow);
        }
        if (queue.limits().hasBudget()) {
            Holding inWindow = unused.notBefore(queue.limits().windowStart(at));
            spentMicroDollars =
                    Math.max(0, spentMicroDollars - prices.cost(inWindow, at).microDollars());
        }
    }

    /// Takes back what a holding has added to the averages; to be called after [#settle].
    ///
    /// @param held its amounts, in the order of the averages
    void refund(Holding unused, long[] held, long halfLifeMillis) {
        if (halfLifeMillis > 0) {
            long factor = HalfLife.factor(at - unused.fromAt(), halfLifeMillis);
            for (int i = 0; i < averages.length; i++) {
                long amount = held[i] << SHIFT;
                averages[i] = Math.max(0, averages[i] - amount + HalfLife.times(amount, factor));
            }
        }
    }

    void resetDollars() {
        spentMicroDollars = 0;
    }

    /// Begins to count the budget anew.
    void unspend() {
        spent = 0;
    }

    /// {@return a copy}
    UsageImage image(String queue) {
        List<Long> copy = new ArrayList<>(averages.length);
        for (long average : averages) {
            copy.add(average);
        }
        return new UsageImage(queue, at, copy, spent, spentMicroDollars, List.of(), List.of());
    }

    /// Takes over what a copy says.
    void restore(UsageImage image) {
        at = image.at();
        for (int i = 0; i < averages.length; i++) {
            averages[i] = image.averages().get(i);
        }
        spent = image.spentGpuMillis();
        spentMicroDollars = image.spentMicroDollars();
    }
}
