package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("All ready replicas of each service whose replicas may have changed.")
public record EndpointChanges(
        List<ServiceEndpoints> services,
        @Doc("names of deleted services") List<String> removed,
        @Doc("whether services that are not listed do not exist") boolean complete) {

    public record ServiceEndpoints(String name, List<ServiceEndpoint> items) {}
}
