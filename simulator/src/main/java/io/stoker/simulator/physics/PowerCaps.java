package io.stoker.simulator.physics;

/// Makes a job's `power` a limit on its whole GPUs, which costs time and usually saves energy.
///
/// The curves are derived from the measurements of Zeus (You, Chung and Chowdhury, NSDI 2023;
/// github.com/ml-energy/zeus, Apache-2.0): medians over six models, each at the batch size that is
/// fastest without a limit. Other GPU types are assumed to behave alike at the same share of their
/// peak power.
///
/// @param hostWatts what a node that is on draws beside its GPUs
public record PowerCaps(Curve curve, long hostWatts) {

    /// Run time and GPU energy relative to no limit, from 100 W to the peak in steps of 25 W.
    public enum Curve {
        V100,
        A40
    }

    private static final double LOWEST_WATTS = 100;
    private static final double STEP_WATTS = 25;
    private static final double[] V100_TIME = {1.630, 1.336, 1.163, 1.102, 1.058, 1.021, 1};
    private static final double[] V100_ENERGY = {0.818, 0.770, 0.781, 0.828, 0.886, 0.951, 1};
    private static final double[] A40_TIME = {
        3.123, 2.127, 1.515, 1.119, 1.082, 1.033, 1.021, 1.009, 1
    };
    private static final double[] A40_ENERGY = {
        1.584, 1.206, 0.970, 0.796, 0.840, 0.901, 0.921, 0.957, 1
    };

    /// {@return how many times longer work takes under a limit of this share of the peak}
    public double slowdown(double limitRatio) {
        return interpolate(curve == Curve.V100 ? V100_TIME : A40_TIME, limitRatio);
    }

    /// {@return the share of its usual power that a GPU draws under such a limit}
    public double drawRatio(double limitRatio) {
        return interpolate(curve == Curve.V100 ? V100_ENERGY : A40_ENERGY, limitRatio)
                / slowdown(limitRatio);
    }

    /// A limit outside the measured range counts as the nearest one in it.
    private static double interpolate(double[] values, double limitRatio) {
        int last = values.length - 1;
        double watts = limitRatio * (LOWEST_WATTS + last * STEP_WATTS);
        double step = Math.clamp((watts - LOWEST_WATTS) / STEP_WATTS, 0, last);
        int below = Math.min((int) step, last - 1);
        return values[below] + (step - below) * (values[below + 1] - values[below]);
    }
}
