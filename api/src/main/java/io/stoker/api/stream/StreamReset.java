package io.stoker.api.stream;

import io.stoker.api.schema.Doc;

@Doc("Tells a client to forget what it has and to list again.")
public record StreamReset(@Doc("`gap` or `restart`") String reason) {}
