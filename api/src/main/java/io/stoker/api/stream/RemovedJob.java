package io.stoker.api.stream;

import io.stoker.api.schema.Doc;

@Doc("The job of a `job:ID` topic is not known, or was forgotten.")
public record RemovedJob(long removed) {}
