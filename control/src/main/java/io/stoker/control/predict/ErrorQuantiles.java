package io.stoker.control.predict;

/// Quantiles of the logarithm of actual over forecast load, from a histogram that fades.
final class ErrorQuantiles {
    private static final int HALF = 100;
    private static final double WIDTH = 0.01;
    private final double[] weights = new double[2 * HALF + 1];
    private final double decay;
    private double total;

    /// @param decay what remains of a weight with each new error
    ErrorQuantiles(double decay) {
        this.decay = decay;
    }

    void add(double error) {
        for (int i = 0; i < weights.length; i++) {
            weights[i] *= decay;
        }
        weights[HALF + Math.clamp(Math.round(error / WIDTH), -HALF, HALF)]++;
        total = total * decay + 1;
    }

    /// {@return one error for each of the rising shares; 0 before the first error}
    double[] at(double[] shares) {
        double[] errors = new double[shares.length];
        int bucket = 0;
        double below = weights[0];
        for (int i = 0; i < shares.length && total > 0; i++) {
            while (below < shares[i] * total && bucket < 2 * HALF) {
                below += weights[++bucket];
            }
            errors[i] = (bucket - HALF) * WIDTH;
        }
        return errors;
    }
}
