package io.stoker.simulator.workload;

import java.util.List;

/// One job of a plain trace.
///
/// @param submitMillis when it is submitted, after the start
/// @param gpus whole GPUs of each worker
/// @param gpuMilliEach thousandths of each of them
/// @param types GPU types that will do, empty for any
/// @param deadlineMillis when it must have ended, after its submission; 0 for none
/// @param user who submits it, empty when the trace does not say
/// @param expectedMillis the run time that it declares; 0 for the real one
public record PlainRow(
        long submitMillis,
        String name,
        int workers,
        int gpus,
        int gpuMilliEach,
        List<String> types,
        long durationMillis,
        int priority,
        long deadlineMillis,
        String user,
        long expectedMillis) {
    public PlainRow {
        types = List.copyOf(types);
    }

    /// A job of a trace without users, that declares its real run time.
    public PlainRow(
            long submitMillis,
            String name,
            int workers,
            int gpus,
            int gpuMilliEach,
            List<String> types,
            long durationMillis,
            int priority,
            long deadlineMillis) {
        this(
                submitMillis,
                name,
                workers,
                gpus,
                gpuMilliEach,
                types,
                durationMillis,
                priority,
                deadlineMillis,
                "",
                0);
    }

    /// {@return thousandths of a GPU over all its workers}
    public long totalMilli() {
        return (long) workers * gpus * gpuMilliEach;
    }

    /// {@return the same job, submitted so much earlier}
    public PlainRow earlier(long millis) {
        return new PlainRow(
                submitMillis - millis,
                name,
                workers,
                gpus,
                gpuMilliEach,
                types,
                durationMillis,
                priority,
                deadlineMillis,
                user,
                expectedMillis);
    }

    /// {@return the same job with other GPU types}
    public PlainRow withTypes(List<String> others) {
        return new PlainRow(
                submitMillis,
                name,
                workers,
                gpus,
                gpuMilliEach,
                others,
                durationMillis,
                priority,
                deadlineMillis,
                user,
                expectedMillis);
    }
}
