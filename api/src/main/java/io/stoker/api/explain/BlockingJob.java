package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc("A running job that holds what another one needs.")
public record BlockingJob(
        long job, String owner, double gpus, @Timestamp @Nullable String expectedRelease) {}
