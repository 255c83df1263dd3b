package io.stoker.control.forecast;

import java.util.Arrays;
import java.util.OptionalLong;

/// Widens the band of estimates until it would have held four of five recent starts. A forecast
/// knows no later submissions, and draws run times as if they were independent, so its own band is
/// too narrow.
///
/// Each side has one factor on the wait. Source: Y. Romano, E. Patterson and E. Candes,
/// "Conformalized Quantile Regression", NeurIPS 2019. Mutable, one writer.
public final class StartBand {

    private static final int WINDOW = 1_000;
    private static final int MIN_STARTS = 20;

    /// Added to each wait, so that a factor also widens a wait of nothing.
    private static final double OFFSET_MILLIS = 60_000;

    // For each recent start, the factor that would just have included it.
    private final double[] earlier = new double[WINDOW];
    private final double[] later = new double[WINDOW];
    private long starts;

    /// @param earlier divides the wait until P10
    /// @param later multiplies the wait until P90
    public record Factors(double earlier, double later) {

        public StartEstimate widen(StartEstimate raw) {
            return new StartEstimate(
                    scaled(raw, raw.p10At(), 1 / earlier),
                    raw.p50At(),
                    scaled(raw, raw.p90At(), later),
                    raw.samples(),
                    raw.basis(),
                    raw.expired(),
                    raw.madeAt());
        }

        private static OptionalLong scaled(StartEstimate raw, OptionalLong at, double factor) {
            return at.isEmpty() || factor == 1
                    ? at
                    : OptionalLong.of(
                            raw.madeAt()
                                    + Math.max(
                                            0,
                                            Math.round(
                                                    factor * waited(raw, at.getAsLong())
                                                            - OFFSET_MILLIS)));
        }
    }

    /// @param raw the estimate before it was widened
    public void add(StartEstimate raw, long startedAt) {
        if (raw.p10At().isPresent() && raw.p90At().isPresent()) {
            int slot = (int) (starts++ % WINDOW);
            earlier[slot] = waited(raw, raw.p10At().getAsLong()) / waited(raw, startedAt);
            later[slot] = waited(raw, startedAt) / waited(raw, raw.p90At().getAsLong());
        }
    }

    public Factors factors() {
        return new Factors(factor(earlier), factor(later));
    }

    private double factor(double[] needed) {
        double[] sorted = Arrays.copyOf(needed, (int) Math.min(starts, WINDOW));
        Arrays.sort(sorted);
        return starts < MIN_STARTS ? 1 : Math.max(1, sorted[sorted.length * 9 / 10]);
    }

    private static double waited(StartEstimate estimate, long until) {
        return Math.max(0, until - estimate.madeAt()) + OFFSET_MILLIS;
    }
}
