package io.stoker.api.service;

import io.stoker.api.schema.Doc;

@Doc("A replica that is ready for requests.")
public record ServiceEndpoint(@Doc("HOST:PORT") String address, long job, String node) {}
