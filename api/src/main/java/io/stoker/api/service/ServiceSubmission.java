package io.stoker.api.service;

import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc(
        "A service file, as JSON or YAML. It also takes the keys of a job file; the reference page of the service file explains each key.")
@SchemaName("ServiceFile")
public record ServiceSubmission(
        @Values({"Service"}) @Omitted @Nullable String kind,
        String name,
        @AnyOf({String.class, String[].class}) Object run,
        @AnyOf({Integer.class, Map.class}) @Omitted @Nullable Object replicas,
        @Omitted @Nullable Map<String, Object> readiness,
        @Omitted @Nullable Map<String, Object> liveness,
        @Omitted @Nullable Map<String, Object> route,
        @Omitted @Nullable Map<String, Object> rollout,
        @Quantity @Omitted @Nullable Object drain,
        @Omitted @Nullable Boolean spread) {}
