package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;

@Doc("The share of requests for the revision that is being rolled out.")
@RequestBody
public record CanaryWeight(@Doc("1 to 99") int percent) {}
