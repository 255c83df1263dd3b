package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The routes and pages of the server.")
public record ApiIndex(
        String name,
        String version,
        String dashboard,
        String docs,
        String redoc,
        String openapi,
        String metrics,
        List<Endpoint> endpoints) {

    public record Endpoint(String method, String path, String summary) {}
}
