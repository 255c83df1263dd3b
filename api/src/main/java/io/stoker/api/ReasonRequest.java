package io.stoker.api;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import org.jspecify.annotations.Nullable;

@Doc("The reason for an action, which its event shows.")
@RequestBody
@SchemaName("Reason")
public record ReasonRequest(@Doc("at most 1,000 characters") @Nullable String reason) {}
