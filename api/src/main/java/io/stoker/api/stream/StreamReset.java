package io.stoker.api.stream;

import io.stoker.api.schema.Doc;

@Doc("Tells a client to discard its state and to list again.")
public record StreamReset(@Doc("`gap` or `restart`") String reason) {}
