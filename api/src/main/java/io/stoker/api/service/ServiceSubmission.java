package io.stoker.api.service;

import io.stoker.api.job.JobSubmission;
import io.stoker.api.schema.AlsoKeysOf;
import io.stoker.api.schema.AnyOf;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Quantity;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A service file, as JSON or YAML. The reference page of the service file explains each key.")
@RequestBody
@SchemaName("ServiceFile")
@AlsoKeysOf(JobSubmission.class)
public record ServiceSubmission(
        @AnyOf({Integer.class, Map.class}) @Nullable Object replicas,
        @Nullable Map<String, Object> readiness,
        @Nullable Map<String, Object> liveness,
        @Nullable Map<String, Object> route,
        @Nullable Map<String, Object> rollout,
        @Quantity @Nullable Object drain,
        @Nullable Boolean spread) {}
