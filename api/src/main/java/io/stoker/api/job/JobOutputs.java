package io.stoker.api.job;

import io.stoker.api.schema.Doc;

@Doc("Where a worker of a job's newest attempt leaves its outputs. `stoker cp` fetches them.")
public record JobOutputs(int rank, String node, @Doc("its `STOKER_OUTPUT_DIR`") String path) {}
