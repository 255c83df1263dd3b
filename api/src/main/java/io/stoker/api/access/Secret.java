package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc("A user's secret. No reply holds its value.")
public record Secret(
        String apiVersion,
        String kind,
        String name,
        String owner,
        @Timestamp @Nullable String updatedAt,
        @Doc("false when the leader lacks its key; set it again") boolean usable) {}
