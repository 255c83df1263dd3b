package io.stoker.api.policy;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("A power budget to set.")
@RequestBody
public record PowerBudgetChange(
        @Values({"node", "rack", "block", "row", "cluster"}) String level,
        @Doc("such as `b1/r1`; left out for the cluster") @Nullable String domain,
        long watts) {}
