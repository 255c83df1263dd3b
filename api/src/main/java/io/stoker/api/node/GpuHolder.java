package io.stoker.api.node;

import io.stoker.api.schema.Doc;

@Doc("What one user's jobs hold now, in the queues that the caller may see.")
public record GpuHolder(String user, long gpuMilli, int jobs) {}
