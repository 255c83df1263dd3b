package io.stoker.api.policy;

import io.stoker.api.NamedMetadata;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Nodes that are reserved for some users or for maintenance.")
public record Reservation(
        String apiVersion, String kind, NamedMetadata metadata, Spec spec, Status status) {

    public record Spec(
            @Values({"reservation", "maintenance"}) String kind,
            @Timestamp @Nullable String start,
            @Nullable Double durationSeconds,
            @Nullable String cron,
            @Nullable String zone,
            List<String> nodes,
            @Nullable String block,
            @Nullable String rack,
            int gpus,
            List<String> queues,
            List<String> users,
            String note) {}

    public record Status(
            boolean open,
            @Timestamp @Nullable String startAt,
            @Timestamp @Nullable String endAt,
            List<String> nodes,
            int gpus) {}
}
