package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Samples of the cluster's metrics, oldest first.")
public record ClusterSeries(String apiVersion, String kind, List<Sample> items) {
    @SchemaName("ClusterSample")
    public record Sample(
            @Timestamp @Nullable String time,
            double allocatedRatio,
            @Nullable Double utilizationRatio,
            @Nullable Double goodputRatio,
            int pending,
            int running,
            @Nullable Double powerWatts,
            Cluster.Rates rates,
            long openFaults,
            int availableGpus) {}
}
