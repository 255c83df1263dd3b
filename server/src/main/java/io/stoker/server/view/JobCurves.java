package io.stoker.server.view;

import java.util.List;

/// What a controller keeps of a job's charts over a restart.
///
/// @param submittedAt tells the job from one with the same id after a restore
public record JobCurves(
        long jobId, long submittedAt, JobProgress progress, List<UseCurve.Point> use) {}
