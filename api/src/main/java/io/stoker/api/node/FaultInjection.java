package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("An accepted injection. The fault is listed once the node reports it.")
public record FaultInjection(
        String apiVersion,
        String kind,
        boolean accepted,
        String node,
        int nodeId,
        @Nullable Integer gpu,
        String faultKind,
        @Nullable Double durationSeconds) {}
