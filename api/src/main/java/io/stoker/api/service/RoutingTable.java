package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("What a gateway routes by.")
public record RoutingTable(
        @Doc("changes with `services` and `tokenIds`") String version,
        @Doc("the journal entry that it reflects") long index,
        @Doc("if false, the caller has this version, and both lists are empty") boolean changed,
        @Doc("whether the cluster asks for no tokens") boolean open,
        List<Entry> services,
        @Doc("ids of the tokens that are not revoked") List<String> tokenIds) {

    public record Entry(
            String name,
            String queue,
            @Doc("epoch milliseconds") long createdAt,
            Rules rules,
            @Doc("ready replicas") List<Target> targets) {}

    public record Rules(
            String balance,
            int retries,
            double rateLimit,
            double tokenRateLimit,
            int maxConcurrency,
            int queueSize,
            long queueTimeoutMillis,
            long firstByteTimeoutMillis,
            long idleTimeoutMillis,
            long maxBodyBytes,
            List<String> models) {}

    public record Target(
            @Doc("of the replica's attempt") long epoch,
            long job,
            @Doc("HOST:PORT") String address) {}
}
