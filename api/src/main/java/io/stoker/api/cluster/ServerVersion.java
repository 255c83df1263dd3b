package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;

@Doc("The versions of the server.")
public record ServerVersion(String name, String version, String api, String java) {}
