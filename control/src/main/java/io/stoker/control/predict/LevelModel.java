package io.stoker.control.predict;

/// Expects load to stay at its recent level.
final class LevelModel implements LoadModel {
    private static final double SMOOTHING = 0.5;
    private double level = Double.NaN;

    @Override
    public String name() {
        return "recent level";
    }

    @Override
    public void add(double value) {
        level = Double.isNaN(level) ? value : level + SMOOTHING * (value - level);
    }

    @Override
    public double forecast(int ahead) {
        return level;
    }
}
