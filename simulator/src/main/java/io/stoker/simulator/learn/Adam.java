package io.stoker.simulator.learn;

/// Weights that follow their gradient by Adam (Kingma and Ba, ICLR 2015).
final class Adam {
    private static final double MEAN_DECAY = 0.9;
    private static final double SQUARE_DECAY = 0.999;
    private static final double EPSILON = 1e-8;

    final double[] weights;

    /// Of the loss; callers add to it, and [#step] clears it.
    final double[] gradient;

    private final double[] mean;
    private final double[] square;
    private double meanBias = 1;
    private double squareBias = 1;

    Adam(double[] weights) {
        this.weights = weights;
        this.gradient = new double[weights.length];
        this.mean = new double[weights.length];
        this.square = new double[weights.length];
    }

    void step(double rate) {
        meanBias *= MEAN_DECAY;
        squareBias *= SQUARE_DECAY;
        for (int i = 0; i < weights.length; i++) {
            mean[i] += (1 - MEAN_DECAY) * (gradient[i] - mean[i]);
            square[i] += (1 - SQUARE_DECAY) * (gradient[i] * gradient[i] - square[i]);
            weights[i] -=
                    rate
                            * mean[i]
                            / (1 - meanBias)
                            / (StrictMath.sqrt(square[i] / (1 - squareBias)) + EPSILON);
            gradient[i] = 0;
        }
    }
}
