package io.stoker.server.view;

import io.stoker.control.forecast.Calibration;
import io.stoker.control.forecast.StartBand;
import io.stoker.control.forecast.StartEstimate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/// The newest estimate of each waiting job's start, the first one that it was given, and how the
/// first ones compare with what happened. Its size follows the jobs that wait. Safe for any thread.
public final class EstimateBoard {

    private static final int STARTS_PER_UPDATE = 10;

    private record First(StartEstimate raw, StartEstimate shown) {}

    private final StartBand band = new StartBand();
    private volatile StartBand.Factors factors = band.factors();
    private final Map<Long, First> first = new ConcurrentHashMap<>();
    private volatile Map<Long, StartEstimate> newest = Map.of();
    private volatile Calibration calibration = Calibration.NONE;

    /// Takes new estimates; a job that had none before is measured by this one.
    ///
    /// @param waits whether a job still waits: estimates take a while to make
    public void show(Map<Long, StartEstimate> estimates, LongPredicate waits) {
        newest = Map.copyOf(estimates);
        first.keySet().removeIf(id -> !waits.test(id));
        estimates.forEach((id, estimate) -> {
            if (waits.test(id)) {
                first.putIfAbsent(id, new First(estimate, calibrated(estimate)));
            }
        });
    }

    Optional<StartEstimate> newest(long jobId) {
        return Optional.ofNullable(newest.get(jobId)).map(this::calibrated);
    }

    public Optional<StartEstimate> first(long jobId) {
        return Optional.ofNullable(first.get(jobId)).map(First::shown);
    }

    /// A job got its place. On the brain's thread alone.
    public void placed(long jobId, long at) {
        First given = first.remove(jobId);
        if (given != null) {
            calibration = calibration.and(given.shown(), at);
            band.add(given.raw(), at);
            if (calibration.starts() % STARTS_PER_UPDATE == 0) {
                factors = band.factors();
            }
        }
    }

    StartEstimate calibrated(StartEstimate raw) {
        return factors.widen(raw);
    }

    public Calibration calibration() {
        return calibration;
    }
}
