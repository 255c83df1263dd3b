package io.stoker.api.policy;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("The domain of a power budget.")
@RequestBody
@SchemaName("PowerDomain")
public record PowerDomainRequest(
        @Values({"node", "rack", "block", "row", "cluster"}) String level,
        @Nullable String domain) {}
