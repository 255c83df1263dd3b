package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The authenticated caller.")
@SchemaName("Identity")
public record CallerIdentity(
        String apiVersion,
        String kind,
        @Nullable String user,
        @Values({"viewer", "submitter", "operator", "admin"}) String role,
        @Doc("empty for all") List<String> queues,
        @Doc("the token's id") @Nullable String token,
        @Timestamp @Nullable String expiresAt) {}
