package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A token that was just created.")
public record NewToken(
        String apiVersion,
        String kind,
        String id,
        String user,
        @Values({"viewer", "submitter", "operator", "admin", "gateway"}) String role,
        List<String> queues,
        String note,
        @Timestamp @Nullable String createdAt,
        @Timestamp @Nullable String expiresAt,
        @Timestamp @Nullable String usedAt,
        boolean expired,
        @Doc("shown only in this reply") String secret) {}
