package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("Something that happened. The newest 10,000 events are kept.")
@SchemaName("Event")
public record ClusterEvent(
        String apiVersion,
        String kind,
        long sequence,
        long index,
        @Timestamp @Nullable String time,
        @Doc("the event's name in the journal, such as `JobStarted`") String type,
        @Doc("`info`, `warning` or `error`") String severity,
        Subject object,
        String message,
        @Doc("depend on `type`") Map<String, @Nullable Object> fields,
        @Nullable String decision) {

    public record Subject(
            @Doc("such as `Job`, `Node`, `Queue` or `Cluster`") String kind,
            @Nullable Long id,
            String name) {}
}
