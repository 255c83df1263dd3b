package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Values;

@Doc("Whether a controller can serve requests.")
public record Readiness(
        @Doc("`ready` or `not ready`") String status,
        @Values({"leader", "follower"}) String role,
        long index) {}
