package io.stoker.model.event;

import io.stoker.model.search.TrialReport;

/// A task of a sweep with `search` has reached a rung, or its last value.
public record TrialReported(long jobId, TrialReport report) implements Event.JobEvent {}
