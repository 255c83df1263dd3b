package io.stoker.simulator.physics;

import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Prices;
import io.stoker.model.cost.Rate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// How much carbon dioxide a kilowatt-hour of the grid stands for, over time, in even steps that
/// begin again after the last. The area below it is known at once, so that what a GPU emits is
/// exact at a constant cost.
///
/// Worked example: 100 g/kWh in the first hour and 300 in the second. A GPU that draws 700 W from
/// 0:30 to 1:30 emits 0.7 kW x (0.5 h x 100 + 0.5 h x 300) = 140 g.
public final class CarbonIntensity {

    private final Curve curve;

    /// @param startAt when the first step begins, epoch ms
    /// @param gramsPerKwh one value a step
    public CarbonIntensity(long startAt, long stepMillis, double[] gramsPerKwh) {
        if (stepMillis < 1 || gramsPerKwh.length == 0) {
            throw new IllegalArgumentException(
                    "carbon: expected values at a distance, found %d every %d ms"
                            .formatted(gramsPerKwh.length, stepMillis));
        }
        this.curve = new Curve(startAt, stepMillis, gramsPerKwh);
    }

    /// {@return the same at all times}
    public static CarbonIntensity steady(double gramsPerKwh) {
        return new CarbonIntensity(0, DayCurve.DAY_MILLIS, new double[] {gramsPerKwh});
    }

    /// {@return what a steady draw emits between two times}
    public double grams(double watts, long from, long until) {
        return Prices.ofEnergy(curve.area(from, until), watts);
    }

    /// {@return the intensity as the ledger's rate, in periods of as many values as one may have}
    public Rate rate() {
        List<Double> all = curve.values();
        List<Rate.Period> periods = new ArrayList<>();
        for (int i = 0; i < all.size(); i += Rate.MAX_VALUES) {
            long from = curve.originAt() + i * curve.stepMillis();
            double[] values =
                    all.subList(i, Math.min(all.size(), i + Rate.MAX_VALUES)).stream()
                            .mapToDouble(Double::doubleValue)
                            .toArray();
            periods.add(
                    new Rate.Period(
                            i == 0 ? 0 : from,
                            Optional.of(new Curve(from, curve.stepMillis(), values))));
        }
        return new Rate(Rate.CARBON, periods);
    }
}
