package io.stoker.server.view;

/// What one worker used of what it held, as far as it was measured.
///
/// @param epoch its attempt
/// @param rank which worker of it
/// @param cpuMillis processor time since its start
/// @param memoryPeakBytes most memory that it had at a look
/// @param gpuMillis how long its GPUs were measured; 0 where they cannot be, as virtual ones
/// @param gpuBusyMillis how long they were busy of that, on average
/// @param gpuMemoryPeakBytes most memory of one of its GPUs that was in use
public record WorkerUse(
        long epoch,
        int rank,
        long cpuMillis,
        long memoryPeakBytes,
        long gpuMillis,
        double gpuBusyMillis,
        long gpuMemoryPeakBytes) {

    /// What a node told at one moment.
    ///
    /// @param at when, epoch milliseconds
    /// @param memoryBytes memory that the worker has now
    /// @param gpuMeasured whether its GPUs were measured
    /// @param gpuRatio how busy they are, 0 to 1
    /// @param gpuMemoryRatio the part of its GPU's memory in use; negative unless it is alone on
    ///   one measured GPU
    public record Look(
            long at,
            long jobId,
            long epoch,
            int rank,
            long cpuMillis,
            long memoryBytes,
            boolean gpuMeasured,
            double gpuRatio,
            long gpuMemoryBytes,
            double gpuMemoryRatio) {

        /// A look at a worker whose share of a GPU cannot be told.
        public Look(
                long at,
                long jobId,
                long epoch,
                int rank,
                long cpuMillis,
                long memoryBytes,
                boolean gpuMeasured,
                double gpuRatio,
                long gpuMemoryBytes) {
            this(
                    at,
                    jobId,
                    epoch,
                    rank,
                    cpuMillis,
                    memoryBytes,
                    gpuMeasured,
                    gpuRatio,
                    gpuMemoryBytes,
                    -1);
        }
    }

    /// {@return a worker after its first look}
    static WorkerUse first(Look look) {
        return new WorkerUse(
                look.epoch(),
                look.rank(),
                look.cpuMillis(),
                look.memoryBytes(),
                0,
                0,
                look.gpuMemoryBytes());
    }

    /// {@return the same after one more look}
    ///
    /// @param sinceMillis time since the look before
    WorkerUse with(Look look, long sinceMillis) {
        long gpu = look.gpuMeasured() ? sinceMillis : 0;
        return new WorkerUse(
                epoch,
                rank,
                Math.max(cpuMillis, look.cpuMillis()),
                Math.max(memoryPeakBytes, look.memoryBytes()),
                gpuMillis + gpu,
                gpuBusyMillis + gpu * look.gpuRatio(),
                Math.max(gpuMemoryPeakBytes, look.gpuMemoryBytes()));
    }
}
