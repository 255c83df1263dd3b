package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("What a gateway needs to know about the holder of a token.")
public record GatewayCaller(
        String user,
        @Doc("the queues whose services it may call; none means all") List<String> queues,
        @Doc("empty for the token of a job or of an OpenID Connect issuer") String tokenId,
        @Doc("epoch milliseconds; 0 for never") long expiresAt,
        @Doc("the job whose token it is; 0 for none") long job) {}
