package io.stoker.simulator.report;

import io.stoker.simulator.physics.Tariff;
import java.util.Map;
import java.util.TreeMap;

/// What a changing set of GPUs costs under a [Tariff].
public final class HeldCost {

    private final Map<String, Long> gpuMilliByType = new TreeMap<>();
    private Tariff tariff = Tariff.USUAL;
    private double dollars;

    public void charge(Tariff value) {
        tariff = value;
    }

    /// More GPUs of a type are held, or fewer with a negative share.
    public void change(String gpuType, long gpuMilli) {
        gpuMilliByType.merge(gpuType, gpuMilli, Long::sum);
    }

    /// Time went by since anything changed.
    public void settle(long from, long until) {
        dollars = dollars(from, until);
    }

    /// {@return dollars until `until`}
    ///
    /// @param settledAt until when it was settled, epoch ms
    public double dollars(long settledAt, long until) {
        double sum = dollars;
        if (until != settledAt) {
            for (Map.Entry<String, Long> held : gpuMilliByType.entrySet()) {
                sum += tariff.dollars(held.getKey(), held.getValue(), settledAt, until);
            }
        }
        return sum;
    }
}
