package io.stoker.scheduler.queue;

/// A search for gangs to move that found none for this job.
public record FailedMove(long jobId, long at) {}
