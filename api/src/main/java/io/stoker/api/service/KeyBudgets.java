package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import java.util.List;

@Doc("What the keys that have a token budget have used.")
public record KeyBudgets(List<Spent> keys) {
    @SchemaName("KeySpent")
    public record Spent(
            String key,
            @Doc("start of the period, epoch milliseconds") long periodAt,
            long tokens) {}
}
