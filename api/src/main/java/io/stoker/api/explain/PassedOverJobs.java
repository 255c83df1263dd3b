package io.stoker.api.explain;

import io.stoker.api.schema.Doc;

@Doc("Waiting jobs of one shape that a scheduling cycle did not start.")
public record PassedOverJobs(
        @Doc("the first of them") long job, int jobs, String reason, String message) {}
