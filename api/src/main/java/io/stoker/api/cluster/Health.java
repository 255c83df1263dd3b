package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;

@Doc("The reply of a process that is alive.")
public record Health(String status) {}
