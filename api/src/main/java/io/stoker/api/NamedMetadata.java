package io.stoker.api;

import io.stoker.api.schema.Doc;

@Doc("The metadata of a resource that is known by its name.")
public record NamedMetadata(String name, String resourceVersion) {}
