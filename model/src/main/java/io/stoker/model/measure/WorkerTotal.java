package io.stoker.model.measure;

/// What was measured of one worker since its start.
public record WorkerTotal(long jobId, long epoch, int rank, MeasuredUse use) {}
