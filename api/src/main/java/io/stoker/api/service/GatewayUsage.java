package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.SchemaName;
import java.util.List;

@Doc("Tokens that a gateway has counted. It repeats a batch until it gets a reply.")
@RequestBody
public record GatewayUsage(
        @Doc("counts up from 1; each number is counted once") long sequence,
        @Doc("at most 500") List<Row> rows) {
    @SchemaName("GatewayUsageRow")
    public record Row(
            String service,
            String queue,
            String owner,
            String model,
            String user,
            String key,
            @Doc("epoch milliseconds") long at,
            long requests,
            long prompt,
            long completion,
            long estimated) {}
}
