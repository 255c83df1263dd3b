package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc("A fault of a node or of one GPU.")
public record Fault(String apiVersion, String kind, Metadata metadata, Spec spec, Status status) {

    public record Metadata(
            long id, @Timestamp @Nullable String creationTimestamp, String resourceVersion) {}

    public record Spec(
            @Doc("`NODE_DOWN`, `NODE_SILENT`, `GPU_ERROR`, `GPU_SLOW` or `NETWORK`") String kind,
            String node,
            int nodeId,
            @Doc("null for the whole node") @Nullable Integer gpu,
            boolean injected,
            String message) {}

    public record Status(
            @Doc("`open` or `closed`") String state,
            boolean quarantined,
            @Timestamp @Nullable String openedAt,
            @Timestamp @Nullable String closedAt,
            double openSeconds) {}
}
