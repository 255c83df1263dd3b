package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A token to create.")
@RequestBody
@SchemaName("TokenWish")
public record TokenRequest(
        String user,
        @Doc("default `submitter`") @Values({"viewer", "submitter", "operator", "admin", "gateway"})
                @Nullable String role,
        @Nullable List<String> queues,
        @Nullable String note,
        @Doc("a duration, or `never`; default `90d`") @Nullable String expires) {}
