package io.stoker.server.history;

import io.stoker.model.cost.Cost;
import io.stoker.model.measure.MeasuredUse;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/// What some jobs used.
///
/// @param jobs those that were first placed in the period
/// @param wastedGpuTime start-up, lost work and stopping; known once a worker has ended
public record Usage(
        long jobs, Cost cost, long wastedGpuTime, long wastedMicroDollars, MeasuredUse measured) {

    public static final Usage ZERO = new Usage(0, Cost.ZERO, 0, 0, MeasuredUse.NONE);

    static final List<String> COLUMNS =
            List.of(
                    "jobs",
                    "gpu_time",
                    "priced_gpu_time",
                    "micro_dollars",
                    "joules",
                    "carbon_gpu_time",
                    "carbon_milligrams",
                    "wasted_gpu_time",
                    "wasted_micro_dollars",
                    "measured_gpu_time",
                    "idle_gpu_time",
                    "measured_joules");

    public Usage plus(Usage other) {
        return new Usage(
                jobs + other.jobs,
                cost.plus(other.cost),
                wastedGpuTime + other.wastedGpuTime,
                wastedMicroDollars + other.wastedMicroDollars,
                measured.plus(other.measured));
    }

    Usage times(long n) {
        return new Usage(
                n * jobs,
                new Cost(
                        n * cost.gpuTime(),
                        n * cost.pricedGpuTime(),
                        n * cost.microDollars(),
                        n * cost.joules(),
                        n * cost.carbonGpuTime(),
                        n * cost.carbonMilligrams()),
                n * wastedGpuTime,
                n * wastedMicroDollars,
                measured.times((double) n));
    }

    /// {@return the values of [#COLUMNS]}
    List<Object> values() {
        return List.of(
                jobs,
                cost.gpuTime(),
                cost.pricedGpuTime(),
                cost.microDollars(),
                cost.joules(),
                cost.carbonGpuTime(),
                cost.carbonMilligrams(),
                wastedGpuTime,
                wastedMicroDollars,
                measured.gpuTime(),
                measured.idleGpuTime(),
                measured.joules());
    }

    /// Reads [#COLUMNS], which are the first of the row.
    static Usage of(ResultSet row) throws SQLException {
        return new Usage(
                row.getLong(1),
                new Cost(
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getLong(6),
                        row.getLong(7)),
                row.getLong(8),
                row.getLong(9),
                new MeasuredUse(row.getLong(10), row.getLong(11), row.getLong(12)));
    }
}
