package io.stoker.control.predict;

import java.util.Arrays;

/// Triple exponential smoothing with a damped trend. Errors are clipped, so that one outlier moves
/// it little. A bin of the season starts from its first value.
final class HoltWinters implements LoadModel {
    private static final double ALPHA = 0.4;
    private static final double BETA = 0.02;
    private static final double GAMMA = 0.25;
    private static final double DAMPING = 0.9;
    private static final double MAX_ERROR = 0.5;

    private final double[] season;
    private int next;
    private double level;
    private double trend;

    /// @param period in bins
    HoltWinters(int period) {
        season = new double[period];
        Arrays.fill(season, Double.NaN);
    }

    @Override
    public String name() {
        return "Holt-Winters";
    }

    @Override
    public void add(double value) {
        trend *= DAMPING;
        level += trend;
        if (Double.isNaN(season[next])) {
            season[next] = value - level;
        } else if (!Double.isNaN(value)) {
            double error = Math.clamp(value - level - season[next], -MAX_ERROR, MAX_ERROR);
            level += ALPHA * error;
            trend += BETA * error;
            season[next] += GAMMA * error;
        }
        next = (next + 1) % season.length;
    }

    @Override
    public double forecast(int ahead) {
        double damped = DAMPING * (1 - StrictMath.pow(DAMPING, ahead + 1.0)) / (1 - DAMPING);
        return level + damped * trend + season[(next + ahead) % season.length];
    }
}
