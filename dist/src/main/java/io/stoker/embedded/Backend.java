package io.stoker.embedded;

import io.stoker.spec.json.Json;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// What runs the jobs of a [Cluster].
interface Backend extends AutoCloseable {
    int gpusPerNode();

    /// Turns health monitoring on, and names who hears of events.
    void startMonitoring(Consumer<String> listener);

    void enableFaultTolerance();

    /// @param keys those of a job file
    /// @param training what `model` and `dataset` say, if the job names a model
    long submit(Map<String, Json> keys, Optional<Training> training);

    JobReport status(long jobId);

    /// Waits for the job's end.
    JobReport monitor(long jobId) throws InterruptedException;

    void cancel(long jobId);

    void advance(Duration time) throws InterruptedException;

    void failNodeOf(long jobId, Duration repair);

    @Override
    void close();
}
