package io.stoker.model.command;

import io.stoker.model.search.TrialReport;

/// Says what a task of a sweep with `search` has reported. Trials that it shows to be weak stop.
public record ReportTrial(long at, long jobId, long epoch, TrialReport report) implements Command {}
