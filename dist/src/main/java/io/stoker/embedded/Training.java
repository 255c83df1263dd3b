package io.stoker.embedded;

import io.stoker.spec.json.Json;
import java.util.Map;

/// A model and its data.
///
/// @param efficiency the share of a GPU's peak rate that training reaches
/// @param job keys of a job file that the model brings, such as `run`
record Training(
        String model, String dataset, double operations, double efficiency, Map<String, Json> job) {

    /// {@return the time of the whole training}
    long millis(double gpus, double flopsEach) {
        return Math.round(
                Math.clamp(1_000 * operations / (gpus * flopsEach * efficiency), 1_000, 1e13));
    }
}
