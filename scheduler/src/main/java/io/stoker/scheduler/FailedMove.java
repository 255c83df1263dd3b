package io.stoker.scheduler;

/// A search for gangs to move that found none for this job.
record FailedMove(long jobId, long at) {}
