package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("Events, oldest first.")
public record EventList(
        String apiVersion, String kind, Metadata metadata, List<ClusterEvent> items) {

    public record Metadata(
            @Doc("the `after` of the next request") long lastSequence,
            int total,
            int remainingItemCount,
            String resourceVersion) {}
}
