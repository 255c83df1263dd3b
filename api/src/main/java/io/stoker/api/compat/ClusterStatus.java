package io.stoker.api.compat;

import io.stoker.api.cluster.Cluster;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc("A summary of the cluster.")
public record ClusterStatus(
        String status,
        Cluster.NodeCounts nodes,
        Cluster.GpuCounts gpus,
        Cluster.JobCounts jobs,
        @Timestamp @Nullable String time,
        String policy) {}
