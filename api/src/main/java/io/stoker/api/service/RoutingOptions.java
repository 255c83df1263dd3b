package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("Further keys of a service's `route`.")
public record RoutingOptions(
        @Doc("0 for automatic") int burst,
        @Doc("empty for all") List<String> paths,
        List<String> origins,
        String sessionHeader,
        boolean discoverModels,
        boolean streamUsage,
        @Doc("whether `retries` applies to every method and path") boolean repeatsAll) {}
