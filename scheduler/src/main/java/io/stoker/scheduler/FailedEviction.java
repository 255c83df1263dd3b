package io.stoker.scheduler;

import io.stoker.model.PolicySpec;

/// The state in which a search for victims found none; the result holds until it changes.
///
/// @param running version of what runs
/// @param free version of what is free
/// @param untilAt when to search again in any case
/// @param kept version of what is kept
/// @param queues version of what queues hold and may
record FailedEviction(
        PendingJob job,
        PolicySpec policy,
        long running,
        long free,
        long kept,
        long queues,
        long untilAt) {}
