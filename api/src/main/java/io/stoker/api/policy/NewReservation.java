package io.stoker.api.policy;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A reservation to create.")
@RequestBody
public record NewReservation(
        String name,
        @Values({"reservation", "maintenance"}) @Nullable String kind,
        @Nullable String start,
        @Quantity @Nullable Object duration,
        @Nullable String cron,
        @Nullable String zone,
        @Nullable List<String> nodes,
        @Nullable String block,
        @Nullable String rack,
        @Nullable Integer gpus,
        @Nullable List<String> queues,
        @Nullable List<String> users,
        @Nullable String note) {}
