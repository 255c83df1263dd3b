package io.stoker.api.compat;

import io.stoker.api.schema.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A summary of a node.")
public record ShortNode(
        int node_id,
        String name,
        String status,
        String realm,
        int gpus,
        int gpus_allocated,
        int gpus_idle,
        boolean virtual,
        @Nullable String gpu_type,
        List<Long> jobs,
        @Nullable Double last_heard_seconds) {}
