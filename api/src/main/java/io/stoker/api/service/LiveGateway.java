package io.stoker.api.service;

import io.stoker.api.schema.Doc;

@Doc("A gateway that has reported in the last 10 s.")
public record LiveGateway(
        String name, String url, @Doc("whether it runs inside a controller") boolean builtIn) {}
